// Reads a text or secret file and normalizes its encoding.
#include "common/runtime/io/text_file.h"

#include "common/base/user_input.h"

namespace strata::io {

Result<std::string> read_text_file(FileSystem& files, const std::string& path,
                                   uint64_t limit_bytes) {
  TRY_ASSIGN(const ByteVector raw, read_file(files, expand_home(path), limit_bytes));
  return decode_text_file(as_text(raw));
}

Result<std::string> read_secret_file(FileSystem& files, const std::string& path) {
  constexpr uint64_t kSecretFileBytesMax = 16 * kKiB;
  TRY_ASSIGN(const std::string text, read_text_file(files, path, kSecretFileBytesMax));
  std::string secret(trim_lines(text));
  if (secret.empty()) return Error(Code::kInvalidArgument, "the file " + path + " is empty");
  return secret;
}

}  // namespace strata::io
