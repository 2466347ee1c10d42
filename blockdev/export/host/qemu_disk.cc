// Runs `qemu-img measure` and `qemu-img convert` on the options of an ImageChain.
#include "blockdev/export/host/qemu_disk.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "blockdev/export/host/command.h"
#include "common/base/codec/json.h"

namespace strata::host {

Result<std::unique_ptr<QemuDisk>> QemuDisk::open(ImageChain chain, std::string folder) {
  std::unique_ptr<QemuDisk> out(new QemuDisk(std::move(chain), std::move(folder)));
  // `qemu-img info` has the size too, but its list of extents and snapshots has no bound.
  const auto text = run_or_fail(
      {"qemu-img", "measure", "--output=json", "-O", "raw", "json:" + out->chain_.options()});
  if (!text.ok()) {
    Error error = out->chain_.with_file_names(text.error());
    // That is all that QEMU says of a VHDX that is cut short.
    const std::string* const output = error.find(kProgramOutput);
    if (output != nullptr && output->ends_with("Invalid argument")) {
      error.message += "; is it damaged or cut short?";
    }
    return error;
  }
  TRY_ASSIGN(const nlohmann::json info, codec::parse_json(*text, codec::kJsonBytesMax));
  TRY_ASSIGN(out->disk_bytes_, codec::json_u64(info, "fully-allocated"));
  if (out->disk_bytes_ > image::kDiskBytesMax) {
    return Error(
        Code::kTooLarge,
        fmt::format("the disk in the image has {} bytes, more than 64 TiB", out->disk_bytes_));
  }
  return out;
}

Result<bool> QemuDisk::read(uint64_t offset, MutableBytes to) {
  TRY_ASSIGN(UnnamedFile file, scratch_file(folder_, "sectors"));
  TRY(file.set_size(to.size()));
  TRY(copy_to(file, folder_, offset, to.size()));
  TRY_ASSIGN(const auto copy, LocalImage::of(std::move(file)));
  TRY(copy->read(0, to));
  return true;
}

Status QemuDisk::copy_to(const UnnamedFile& target, const std::string& folder, uint64_t offset,
                         uint64_t length) const {
  const std::string range =
      length == disk_bytes_ ? chain_.options()
                            : fmt::format(R"({{"driver":"raw","offset":{},"size":{},"file":{}}})",
                                          offset, length, chain_.options());
  // -n: the file is there. It is full of zeroes, so zeroes need not be written.
  const Status copied = run_copy({"qemu-img", "convert", "-n", "--target-is-zero", "-O", "raw",
                                  "json:" + range, target.path()},
                                 folder);
  return copied.ok() ? chain_.check_unchanged() : chain_.with_file_names(copied.error());
}

}  // namespace strata::host
