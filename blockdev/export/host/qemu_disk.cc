// Runs `qemu-img measure` and `qemu-img convert` on the options of an ImageChain.
#include "blockdev/export/host/qemu_disk.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "blockdev/export/host/chain_data.h"
#include "blockdev/export/host/command.h"
#include "common/base/codec/json.h"

namespace strata::host {
namespace {

// ImageSource has locked the files, unless the user accepts their writers. Only this option reaches
// the extents of a VMDK.
constexpr const char* kShareFiles = "--force-share";

// Passing over such a hole takes about as long as starting qemu-img once more. In a VMDK it reads
// no zeroes, but looks up every grain, and each start opens all extents.
uint64_t skipped_bytes_min(const ImageChain& chain) {
  return has_slow_image(chain) ? 64 * kMiB : 2 * kGiB + chain.extents().size() * 32 * kMiB;
}

}  // namespace

Result<std::unique_ptr<QemuDisk>> QemuDisk::open(ImageChain chain, std::string folder) {
  std::unique_ptr<QemuDisk> out(new QemuDisk(std::move(chain), std::move(folder)));
  // `qemu-img info` has the size too, but its list of extents and snapshots has no bound.
  const auto text = run_or_fail({"qemu-img", "measure", kShareFiles, "--output=json", "-O", "raw",
                                 "json:" + out->chain_.options()});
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
  TRY_ASSIGN(out->data_, data_of_chain(out->chain_, skipped_bytes_min(out->chain_)));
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
  for (const image::DiskRange& data : data_) {
    const image::DiskRange part{std::max(data.begin, offset), std::min(data.end, offset + length)};
    if (part.begin < part.end) TRY(copy_range(part, target, folder, part.begin - offset));
  }
  return chain_.check_unchanged();
}

Status QemuDisk::copy_range(image::DiskRange range, const UnnamedFile& target,
                            const std::string& folder, uint64_t target_offset) const {
  const uint64_t length = range.end - range.begin;
  const std::string from =
      length == disk_bytes_ ? chain_.options()
                            : fmt::format(R"({{"driver":"raw","offset":{},"size":{},"file":{}}})",
                                          range.begin, length, chain_.options());
  // Not target.path(), which may need escaping.
  const std::string to = fmt::format("driver=raw,offset={},file.filename=/proc/{}/fd/{}",
                                     target_offset, getpid(), target.descriptor());
  // -n: the file is there. It is full of zeroes, so zeroes need not be written.
  const Status copied = run_copy({"qemu-img", "convert", kShareFiles, "-n", "--target-is-zero",
                                  "--target-image-opts", "json:" + from, to},
                                 folder);
  return copied.ok() ? copied : chain_.with_file_names(copied.error());
}

}  // namespace strata::host
