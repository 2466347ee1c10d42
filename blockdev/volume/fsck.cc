// The checks and repairs of a volume's metadata and image.
#include "blockdev/volume/fsck.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "blockdev/device/file/extent_scanner.h"
#include "blockdev/volume/catalog.h"
#include "blockdev/volume/image_file.h"
#include "blockdev/volume/metadata.h"
#include "blockdev/volume/volume_folder.h"
#include "common/base/aligned_memory.h"
#include "common/base/zeros.h"

namespace strata::volume {
namespace {

constexpr size_t kPieceBytes = kMiB;

struct Region {
  uint64_t first = 0;
  uint64_t end = 0;
};

// The next allocated region in [from, to); empty if only holes remain. The whole range if the
// filesystem cannot report extents.
Region next_data(const io::File& image, uint64_t from, uint64_t to) {
  if (image.descriptor() < 0) return {from, to};
  std::array<device::Extent, 16> extents;
  while (from < to) {
    device::IoRequest request;
    request.offset = from;
    request.length = to - from;
    request.extents = extents;
    if (device::ExtentScanner::scan(image.descriptor(), request) != 0) return {from, to};
    for (const device::Extent& extent : request.extents.first(request.extent_count)) {
      if (!extent.zero) return {from, from + extent.length};
      from += extent.length;
    }
  }
  return {to, to};
}

class Check {
 public:
  Check(io::FileSystem& files, HostDevices& devices, const std::string& root,
        const std::string& name, FsckOptions options)
      : files_(files),
        devices_(devices),
        folder_(files, root),
        path_(io::join_path(root, name)),
        name_(name),
        options_(options) {}

  Result<FsckReport> run(const Metadata* known) {
    TRY_ASSIGN(const auto info, files_.info(path_));
    if (!info.is_directory) return Error(Code::kNotFound, path_ + " is not the folder of a volume");
    TRY(leftover());
    if (options_.repair && known != nullptr) TRY(restore_metadata(*known));
    const auto metadata = read_metadata();
    if (metadata) {
      TRY(check_change(*metadata));
      if (metadata->device) {
        check_device(*metadata);
      } else {
        TRY(check_image(*metadata));
      }
    }
    if (options_.read_image) TRY(read_image(metadata));
    return std::move(report_);
  }

 private:
  void found(std::string what, bool repaired = false) {
    report_.findings.push_back({std::move(what), repaired});
  }

  Status leftover() {
    const std::string path = folder_.metadata_path(name_) + std::string(io::kTemporarySuffix);
    if (!files_.info(path).ok()) return {};
    if (options_.repair) TRY(files_.remove_file(path));
    found(fmt::format("{}: a temporary file of an interrupted change", path), options_.repair);
    return {};
  }

  Status restore_metadata(const Metadata& known) {
    const auto there = folder_.read(name_);
    if (there.ok() || there.error().code != Code::kCorrupt) return {};
    if (!known.device && !folder_.check_image(known).ok()) return {};
    TRY(folder_.store(known));
    found(fmt::format("{}: damaged or missing, and the server has a copy",
                      folder_.metadata_path(name_)),
          true);
    return {};
  }

  std::optional<Metadata> read_metadata() {
    report_.checked.emplace_back("the metadata and its checksum");
    auto decoded = folder_.read(name_);
    if (decoded.ok()) return std::move(decoded).value();
    found(decoded.error().message);
    return std::nullopt;
  }

  Status check_change(const Metadata& metadata) {
    const bool renamed = metadata.renaming_to == name_;
    if (metadata.name != name_ && !renamed) {
      found(fmt::format("{}: the folder belongs to the volume '{}'; give it its name back", path_,
                        metadata.name));
      return {};
    }
    if (metadata.growing_to == 0 && metadata.renaming_to.empty()) return {};
    if (options_.repair) {
      const auto finished = folder_.recover(name_);
      if (!finished.ok() || finished->growing_to != 0) {
        found(finished.ok() ? "a resize that was cut short does not fit the image"
                            : finished.error().message);
        return {};
      }
    }
    found(fmt::format("a {} that was cut short", metadata.growing_to != 0 ? "resize" : "rename"),
          options_.repair);
    return {};
  }

  void check_device(const Metadata& metadata) {
    if (metadata.device->is_served()) return;  // the catalogue has its files open, and checks them
    report_.checked.emplace_back(metadata.device->is_image()
                                     ? "the length of the image"
                                     : "the identity and size of the device");
    const auto seen = probe_disk(devices_, *metadata.device);
    const Status good = seen.ok() ? check_same_device(*metadata.device, metadata.size_bytes, *seen)
                                  : Status(seen.error());
    if (!good.ok()) found(good.error().message);
  }

  Status check_image(const Metadata& metadata) {
    report_.checked.emplace_back("the length of the image");
    const std::string path = folder_.image_path(name_);
    const auto info = files_.info(path);
    if (!info.ok()) {
      found(fmt::format("{}: {}; restore the image from a backup", path, info.error().message));
      return {};
    }
    const uint64_t size = std::max(metadata.size_bytes, metadata.growing_to);
    if (info->size_bytes == size || info->size_bytes == metadata.size_bytes) return {};
    if (info->size_bytes < size) {
      found(
          fmt::format("{}: {} bytes are missing at its end; restore the image from a backup, or "
                      "accept zeroes in their place with `truncate -s {}` on it",
                      path, size - info->size_bytes, size));
      return {};
    }
    TRY_ASSIGN(auto image, files_.open(path, {.write = options_.repair}));
    TRY_ASSIGN(const bool zeroes, only_zeroes(*image, size, info->size_bytes));
    if (!zeroes) {
      found(
          fmt::format("{}: {} bytes too long, and there is data behind the end: resize is what "
                      "makes a volume larger, so this is not the volume's image, or its metadata "
                      "is an old one",
                      path, info->size_bytes - size));
      return {};
    }
    if (options_.repair) {
      TRY(image->truncate(size));
      TRY(image->sync());
    }
    found(fmt::format("{}: {} bytes too long, all zeroes", path, info->size_bytes - size),
          options_.repair);
    return {};
  }

  Result<bool> only_zeroes(io::File& image, uint64_t from, uint64_t to) {
    ByteVector piece(kPieceBytes);
    for (Region data; from < to;) {
      if (from >= data.end) data = next_data(image, from, to);
      from = std::max(from, data.first);
      if (from == to) break;
      const MutableBytes part =
          MutableBytes(piece).first(std::min<uint64_t>(kPieceBytes, data.end - from));
      TRY_ASSIGN(const size_t got, image.read_at(from, part));
      if (got == 0) break;
      if (!is_zero(part.first(got))) return false;
      from += got;
    }
    return true;
  }

  Status read_image(const std::optional<Metadata>& metadata) {
    const bool on_device = metadata && metadata->device;
    const std::string path = on_device ? metadata->device->path : folder_.image_path(name_);
    auto image = files_.open(path, {.direct = true});
    if (!image.ok()) {
      if (report_.clean()) found(image.error().message);
      return {};
    }
    const bool served = on_device && metadata->device->is_served();
    report_.checked.emplace_back(served && !metadata->device->named_files.empty()
                                     ? "that the image can be read, without the files that it names"
                                     : "that all its data can be read");
    TRY_ASSIGN(uint64_t size, (*image)->size());
    if (on_device && !served) size = metadata->size_bytes;  // a device node has no file size
    const AlignedMemory memory = allocate_aligned(kPieceBytes);
    const MutableBytes piece(memory.get(), kPieceBytes);
    size_t unreadable = 0;
    for (Region data = next_data(**image, 0, size); data.first < data.end;
         data = next_data(**image, data.end, size)) {
      for (uint64_t at = round_down(data.first, 4096); at < data.end; at += kPieceBytes) {
        const auto got = (*image)->read_at(
            at, piece.first(std::min(kPieceBytes, round_up(data.end - at, 4096))));
        if (got.ok()) {
          report_.bytes_read += *got;
        } else if (unreadable++ < kUnreadableMax) {
          found(
              fmt::format("{}: cannot be read from byte {} on: {}", path, at, got.error().message));
        }
      }
    }
    return {};
  }

  io::FileSystem& files_;
  HostDevices& devices_;
  const VolumeFolder folder_;
  const std::string path_;
  const std::string name_;
  const FsckOptions options_;
  FsckReport report_;
};

}  // namespace

bool FsckReport::clean() const noexcept {
  return std::ranges::all_of(findings, &FsckFinding::repaired);
}

Result<FsckReport> fsck_volume(io::FileSystem& files, HostDevices& devices, const std::string& root,
                               const std::string& name, FsckOptions options,
                               const Metadata* known) {
  TRY(check_volume_name(name));
  return Check(files, devices, root, name, options).run(known);
}

}  // namespace strata::volume
