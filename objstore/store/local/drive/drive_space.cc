// The rules by which a drive admits writes as its disk fills up.
#include "objstore/store/local/drive/drive_space.h"

#include <algorithm>

#include "common/runtime/io/filesystem_traits.h"
#include "objstore/store/local/drive/drive_error.h"
#include "objstore/store/local/drive/index_options.h"

namespace strata::drive {
namespace {
// The space that a small change needs beyond its own bytes, for the log's next block.
constexpr uint64_t kChangeSlackBytes = 16 * kKiB;
// So many eighths of the reserve file are for changes that remove something: one for their log, two
// for tables that must be written out first. The cleaner leaves more than that.
constexpr uint64_t kEighthsForDeletes = 3;
// On an in-memory filesystem, where space costs more, the reserve file is smaller by this factor.
constexpr uint64_t kHeldInMemoryDivisor = 4;
// With less than this many reserves free, a drive is short of space.
constexpr uint64_t kLowSpaceReserves = 2;

uint64_t held_bytes(const std::string& path, uint64_t capacity_bytes) {
  const uint64_t bytes = Scale{capacity_bytes}(kReserveFileBytes);
  return std::max<uint64_t>(kReserveFileBytesMin,
                            io::is_in_memory(path) ? bytes / kHeldInMemoryDivisor : bytes);
}
}  // namespace

DriveSpace::DriveSpace(Deps deps, std::unique_ptr<io::SpaceShare> share,
                       uint64_t reserve_file_bytes_max)
    : deps_(std::move(deps)), share_(std::move(share)) {
  reserve_ = std::make_unique<ReserveFile>(ReserveFile::Deps{
      .files = deps_.folder.files(),
      .path = io::join_path(path(), kReserveFileName),
      .bytes = std::min(reserve_file_bytes_max, held_bytes(path(), usage().capacity_bytes)),
      .share = *share_,
      .lacking = deps_.reclaim});
}

bool DriveSpace::is_low() const {
  return is_full() || usage().available_bytes < kLowSpaceReserves * share_->reserve_bytes();
}

bool DriveSpace::is_full() const {
  return share_->is_full();
}

size_t DriveSpace::scaled(size_t full_bytes) const {
  return Scale{usage().capacity_bytes}(full_bytes);
}

uint64_t DriveSpace::bytes_for_data() const {
  const uint64_t available = usage().available_bytes;
  return available - std::min(available, share_->reserve_bytes());
}

uint64_t DriveSpace::maintenance_bytes() {
  const uint64_t available = usage().available_bytes;
  // Merging is what the reserve is for; half of it stays for deletes.
  const uint64_t beyond = available - std::min(available, share_->reserve_bytes() / 2);
  return std::max(beyond, reserve_->bytes_left() / 2);
}

Error DriveSpace::refused(const Error& error) const {
  return with_drive_path(error, path());
}

Status DriveSpace::take(uint64_t more_bytes) {
  const Status taken = share_->take(more_bytes);
  return taken.ok() ? taken : refused(taken.error());
}

Result<io::SpaceHold> DriveSpace::hold(uint64_t more_bytes) {
  Result<io::SpaceHold> held = share_->hold(more_bytes);
  if (!held.ok()) return refused(held.error());
  return held;
}

Status DriveSpace::check_fits(uint64_t more_bytes) {
  const Status fits = share_->fits(more_bytes);
  return fits.ok() ? fits : refused(fits.error());
}

Result<io::SpaceHold> DriveSpace::check_claim(io::SpaceClaim& claim, uint64_t now_bytes,
                                              uint64_t later_bytes) {
  Result<io::SpaceHold> held = claim.expect(now_bytes, later_bytes);
  if (!held.ok()) return refused(held.error());
  return held;
}

Result<io::SpaceHold> DriveSpace::hold_for_change(const Change& change) {
  const size_t weight = change.weight();
  const auto is_small = [](const Change::Adopt& adopt) { return adopt.blob.in_index; };
  if (std::ranges::any_of(change.adopts, is_small)) return hold(weight);
  if (reserve_->is_whole()) return share_->hold_always(weight);
  // Pending writes come first. They use the free space, then the reserve file.
  const uint64_t available = usage().available_bytes;
  const uint64_t pending = share_->pending_bytes();
  const uint64_t covered = std::min(available, pending);
  const uint64_t uncovered = std::min<uint64_t>(pending - covered, deps_.queued_weight());
  // Other writers may take some of the free space meanwhile.
  const uint64_t usable = reserve_->bytes_left() + (available - covered) / 2;
  const uint64_t needed = 2 * (weight + uncovered) + kChangeSlackBytes;
  if (usable < needed) {
    return Error(Code::kNoSpace,
                 "drive " + path() + " has no room left for any change; make some on its disk");
  }
  const bool removes = !change.deletes.empty() || !change.drops.empty();
  if (!removes && usable < needed + reserve_->bytes_at_most() / 8 * kEighthsForDeletes) {
    return Error(
        Code::kNoSpace,
        "drive " + path() + " has room left for deletes only; delete something or add space");
  }
  return share_->hold_always(weight);
}

Result<io::SpaceHold> DriveSpace::hold_for_repair(uint64_t bytes) {
  const uint64_t usable = maintenance_bytes();
  if (share_->pending_bytes() + bytes <= usable) {
    io::SpaceHold held = share_->hold_always(bytes);
    if (share_->pending_bytes() <= usable)
      return held;  // otherwise a concurrent caller took the space
  }
  return refused(Error(Code::kNoSpace, "the disk is too full for a repair"));
}

}  // namespace strata::drive
