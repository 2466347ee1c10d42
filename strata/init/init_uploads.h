// Uploads a folder into a bucket for `--init`.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/net/http/server.h"
#include "strata/init/init_plan.h"

namespace strata::app {

inline constexpr size_t kInitFilesMax = 100'000;
// A larger file goes up in parts of this size.
inline constexpr uint64_t kInitPartBytes = 32 * kMiB;

struct InitFile {
  std::string path;
  std::string key;
  uint64_t size_bytes = 0;
};

// The regular files below the entry's folder, which is relative to `folder`, in order.
[[nodiscard]] Result<std::vector<InitFile>> files_to_upload(const InitUpload& upload,
                                                            const std::string& folder);

// The class of the error for a call that the server refused with this status.
[[nodiscard]] inline Code code_of_refusal(int status) noexcept {
  return status < 500 ? Code::kInvalidArgument : Code::kIo;
}

using SendCall = std::function<Result<http::ClientResponse>(const InitCall&)>;

// Each of those files becomes the object PREFIX + its path, with the media type that its name says.
// An object that is there stays, unless `replace` is set.
[[nodiscard]] Status upload_folder(const InitUpload& upload, const std::string& folder,
                                   bool replace, const SendCall& send);

}  // namespace strata::app
