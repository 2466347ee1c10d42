// DriveSpace: admits or refuses a drive's writes by the free space of its filesystem, and owns the
// reserve file that keeps deletes working on a full disk. Every refusal is kNoSpace.
//
// Thread rule: any thread.
#pragma once

#include <functional>
#include <memory>

#include "common/runtime/io/space_ledger.h"
#include "objstore/store/local/drive/change.h"
#include "objstore/store/local/drive/drive_folder.h"
#include "objstore/store/local/drive/reserve_file.h"

namespace strata::drive {

class DriveSpace {
 public:
  struct Deps {
    const OpenFolder& folder;
    std::function<void()> reclaim;            // asks for garbage collection
    std::function<uint64_t()> queued_weight;  // of the changes that wait for the committer
  };
  DriveSpace(Deps deps, std::unique_ptr<io::SpaceShare> share, uint64_t reserve_file_bytes_max);

  // For new data that is written at once: refused if it would use the space that is kept free.
  [[nodiscard]] Status take(uint64_t more_bytes);
  // The same for new data that waits to be written.
  [[nodiscard]] Result<io::SpaceHold> hold(uint64_t more_bytes);
  // The same check in advance: nothing is counted as written.
  [[nodiscard]] Status check_fits(uint64_t more_bytes);
  // The same for a blob that is being uploaded (io::SpaceClaim::expect).
  [[nodiscard]] Result<io::SpaceHold> check_claim(io::SpaceClaim& claim, uint64_t now_bytes,
                                                  uint64_t later_bytes);
  // For a change, until it has ended on this drive. Small blobs count as new data. Other changes
  // are refused only when the log has almost no space left, and deletes last.
  [[nodiscard]] Result<io::SpaceHold> hold_for_change(const Change& change);
  // For a small blob that a repair writes: it leaves half of the space that is kept for deletes.
  [[nodiscard]] Result<io::SpaceHold> hold_for_repair(uint64_t bytes);

  // Scales a limit down to the size of the disk (index_options.h).
  [[nodiscard]] size_t scaled(size_t full_bytes) const;
  // Whether new data is refused. That is no fault of the drive.
  [[nodiscard]] bool is_full() const;
  // Whether it is full or nearly so.
  [[nodiscard]] bool is_low() const;
  // The free bytes beyond those that are kept for deletes.
  [[nodiscard]] uint64_t bytes_for_data() const;
  // The bytes that merges and repairs may write.
  [[nodiscard]] uint64_t maintenance_bytes();
  [[nodiscard]] io::Space usage() const { return share_->space(); }
  // The drive's entry in the account of its filesystem.
  [[nodiscard]] const io::SpaceShare& share() const noexcept { return *share_; }

  // Whether a write waits for space. The drive is then slow without being faulty.
  [[nodiscard]] bool has_waiting_write() const noexcept { return reserve_->is_waited_for(); }
  // Fails the writes that wait, and lets no more wait. Call it before the committer is stopped.
  void stop_waiting() { reserve_->end(); }
  [[nodiscard]] ReserveFile& reserve() noexcept { return *reserve_; }

 private:
  [[nodiscard]] const std::string& path() const noexcept { return deps_.folder.path(); }
  [[nodiscard]] Error refused(const Error& error) const;

  const Deps deps_;
  const std::unique_ptr<io::SpaceShare> share_;
  std::unique_ptr<ReserveFile> reserve_;
};

}  // namespace strata::drive
