// Makes an overlay with qemu-img, and finds out whether a VHDX needs one.
#include "blockdev/export/host/overlay.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>

#include "blockdev/device/image/image_type.h"
#include "blockdev/device/image/vhdx.h"
#include "blockdev/export/host/command.h"
#include "common/base/zeros.h"

namespace strata::host {

Result<std::shared_ptr<LocalImage>> create_overlay(const std::string& folder, uint64_t size_bytes) {
  // Not an UnnamedFile, which may install signal handlers.
  std::string name = folder + "/.overlay-XXXXXX";
  UniqueFd fd(mkostemp(name.data(), O_CLOEXEC));
  if (!fd.valid() || unlink(name.c_str()) != 0) {
    return errno_error(errno, "making an overlay in " + folder);
  }
  TRY_ASSIGN(auto file, LocalImage::of(std::move(fd), "the overlay"));
  TRY(run_or_fail(
      {"qemu-img", "create", "-q", "-f", "qcow2", file->path(), std::to_string(size_bytes)}));
  return file;
}

// No power cut leaves the file, so a flush need only reach the page cache.
std::string overlay_options(const LocalImage& overlay, std::string_view backing) {
  return fmt::format(R"({{"driver":"qcow2","backing":{},"file":{{"driver":"file","filename":"{}",)"
                     R"("cache":{{"no-flush":true}}}}}})",
                     backing, overlay.path());
}

Result<bool> has_vhdx_log(image::ImageFile& file) {
  namespace vhdx = image::vhdx;
  for (const uint64_t header : vhdx::kHeadersAt) {
    TRY_ASSIGN(const ByteVector id,
               image::read_up_to(file, header + vhdx::kLogIdAt, vhdx::kLogIdBytes));
    if (!is_zero(id)) return true;
  }
  return false;
}

}  // namespace strata::host
