// The POSIX implementation of File, and errno helpers. Internal to posix_file_system.cc.
#pragma once

#include <cerrno>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/unique_fd.h"
#include "common/runtime/io/file_system.h"

namespace strata::io::posix {

// Retries the call on EINTR.
template <typename Call>
auto retry_on_eintr(Call call) {
  auto result = call();
  while (result < 0 && errno == EINTR) result = call();
  return result;
}

// Whether the errno means that the filesystem lacks the call or the flag.
[[nodiscard]] bool is_unsupported(int error_number);
[[nodiscard]] Error path_error(int error_number, std::string_view action, std::string_view path);
// For a call that returns 0 or sets errno.
[[nodiscard]] Status done_or_error(int result, std::string_view action, std::string_view path);

// kDirect: as OpenOptions::direct. kNeverFlushed: as File::is_temporary.
enum class Caching : uint8_t { kPageCache, kDirect, kNeverFlushed };

// `path` is for messages. kInvalidArgument for a directory.
[[nodiscard]] Result<std::unique_ptr<File>> make_file(UniqueFd fd, const std::string& path,
                                                      Caching caching);

}  // namespace strata::io::posix
