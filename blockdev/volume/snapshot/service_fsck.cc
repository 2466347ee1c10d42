// SnapshotService: the part of `fsck --read` that looks for bit rot, and its report.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "blockdev/volume/snapshot/base_comparison.h"
#include "blockdev/volume/snapshot/service.h"
#include "blockdev/volume/snapshot/slow_path.h"
#include "common/base/escape.h"
#include "common/base/log.h"
#include "common/base/parse.h"

namespace strata::snapshot {
namespace {

// A comparison starts again if a newer snapshot makes it unsure of a chunk.
constexpr int kComparisonsMax = 3;
constexpr size_t kRangesInTextMax = 20;

Error no_base(const std::string& volume) {
  return {Code::kNotFound,
          fmt::format("a local volume is one copy without checksums, and this one has no snapshot "
                      "to compare with; take one with `strata snapshot create {}`",
                      volume)};
}

Result<repository::Manifest> manifest_of_base(Repository& repository,
                                              const SnapshotReference& base) {
  auto manifest = repository.store().manifest(base.name);
  if (manifest.ok() && manifest->id == base.id) return manifest;
  if (!manifest.ok() && manifest.error().code != Code::kNotFound) {
    return manifest.error().with_context(
        fmt::format("its last snapshot, '{}', cannot be read", base.name));
  }
  return Error(Code::kNotFound,
               fmt::format("its last snapshot, '{}', was deleted; take a new one", base.name));
}

std::string differing_text(const std::vector<volume::FsckRange>& ranges) {
  std::vector<std::string> parts;
  for (const auto& [offset, length] : ranges) {
    if (parts.size() == kRangesInTextMax) break;
    parts.push_back(fmt::format("{} to {}", offset, offset + length - 1));
  }
  return fmt::format("bytes {}{}", fmt::join(parts, ", "),
                     parts.size() < ranges.size() ? " and more (see --json)" : "");
}

std::string recovery_advice(const volume::VolumeInfo& volume, const SnapshotReference& base,
                            uint64_t base_bytes, volume::FsckRange first) {
  return fmt::format(
      "To get the bytes back, run `strata volume create GOOD{0} --from-snapshot {1}{2}`, attach "
      "both "
      "volumes without mounting them, and copy each range, the first with `dd if=GOOD_DEVICE "
      "of=BAD_DEVICE "
      "bs=512K skip={3} seek={3} count={4} conv=notrunc,fsync`",
      volume.size_bytes > base_bytes ? fmt::format(" {}", volume.size_bytes) : "", base.name,
      base.location == kOwnLocation ? "" : " --from-place " + shell_word(base.location),
      first.offset / repository::kChunkBytes, repository::chunks_of(first.length));
}

void report_comparison(const volume::VolumeInfo& volume, const SnapshotReference& base,
                       uint64_t base_bytes, const BaseComparison& seen,
                       volume::FsckReport& report) {
  report.snapshot = base.name;
  report.bytes_compared = seen.same_bytes + seen.differing_bytes;
  report.differing = seen.differing;
  report.checked.push_back(fmt::format("{} of {} for bit rot, by the hashes of the snapshot '{}'",
                                       format_size(report.bytes_compared),
                                       format_size(volume.size_bytes), base.name));
  const auto left_out = [&](uint64_t bytes, std::string_view why) {
    if (bytes != 0) report.not_checked.push_back(fmt::format("{} {}", format_size(bytes), why));
  };
  left_out(seen.written_bytes, "that may have been written since that snapshot");
  left_out(seen.absent_bytes, "that the restore has not fetched yet");
  left_out(seen.unreadable_bytes, "that could not be read");
  if (seen.unreadable_bytes != 0 && report.clean()) {
    report.findings.push_back({volume.image_path + ": a part of it cannot be read"});
  }
  if (seen.differing.empty()) return;
  const std::string difference =
      fmt::format("the volume '{}' differs from the snapshot '{}' within {}, where no client wrote",
                  volume.name, base.name, differing_text(seen.differing));
  const std::string advice = recovery_advice(volume, base, base_bytes, seen.differing.front());
  // The user may change a file or device of their own while the server does not hold it.
  if (volume.device) {
    report.not_checked.push_back(
        fmt::format("why {}. It is bit rot unless another program wrote to {}. {}", difference,
                    volume.device->path, advice));
    return;
  }
  report.findings.push_back({fmt::format("bit rot: {}. {}", difference, advice)});
  log::error("volume.bit_rot",
             {{"volume", volume.name}, {"snapshot", base.name}, {"bytes", seen.differing_bytes}});
}

}  // namespace

Status SnapshotService::check_data(const volume::VolumeInfo& volume, volume::FsckReport& report) {
  if (!volume.health.usable()) return Error(Code::kConflict, "the volume cannot be opened");
  // A volume without a base is not opened for nothing.
  TRY_ASSIGN(const Tracking stored, VolumeState::read_tracking(deps_.files, volume.folder));
  if (!stored.base) return no_base(volume.name);
  TRY_ASSIGN(const auto hold, deps_.catalog.hold(volume.name));
  const auto held = deps_.catalog.key({.name = volume.name});
  if (!held || held->id != volume.id) {
    return Error(Code::kConflict, "the volume was replaced by another of its name; try again");
  }
  TrackedDevice& device = *open_.find(volume.id);
  const auto stopping = [this] {
    const MutexLock lock(mutex_);
    return stopping_;
  };
  for (int attempt = 1;; ++attempt) {
    const std::optional<SnapshotReference> base = device.slow_path().tracking().base;
    if (!base) return no_base(volume.name);
    TRY_ASSIGN(Repository * from, repository(base->location));
    TRY_ASSIGN(const repository::Manifest manifest, manifest_of_base(*from, *base));
    const Result<BaseComparison> seen = compare_with_base(device, manifest, stopping);
    if (seen.ok()) {
      report_comparison(volume, *base, manifest.size_bytes, *seen, report);
      return {};
    }
    if (seen.error().reason != kBaseReplaced || attempt == kComparisonsMax) return seen.error();
  }
}

}  // namespace strata::snapshot
