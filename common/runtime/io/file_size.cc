// Sets a new file's size, and searches for the filesystem's limit if that fails.
#include "common/runtime/io/file_size.h"

#include <fmt/format.h>

#include "common/base/bytes.h"
#include "common/base/parse.h"

namespace strata::io {
namespace {

// The reported limit is a multiple of this, so that it is a valid disk size.
constexpr uint64_t kSizeStep = 4096;

}  // namespace

Status set_new_size(File& file, uint64_t size_bytes) {
  Status done = file.truncate(size_bytes);
  if (done.ok() || done.error().code != Code::kTooLarge) return done;
  // The limit cannot be queried, only found by trying sizes.
  uint64_t fits = 0;
  uint64_t refused = size_bytes / kSizeStep;
  while (refused - fits > 1) {
    const uint64_t middle = fits + (refused - fits) / 2;
    (file.truncate(middle * kSizeStep).ok() ? fits : refused) = middle;
  }
  (void)file.truncate(0);
  return Error(
      Code::kTooLarge, "file_size",
      fmt::format("a file of {} is too long for this filesystem, which can hold one of {} "
                  "bytes ({})",
                  format_size(size_bytes), fits * kSizeStep, format_size(fits * kSizeStep)));
}

}  // namespace strata::io
