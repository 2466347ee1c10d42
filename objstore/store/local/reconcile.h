// Reconciler: during recovery, makes individual rows, blobs and log entries of one drive match the
// authoritative drives (recovery.h).
//
// Thread rule: one thread, before any drive takes changes.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "objstore/store/local/membership.h"
#include "objstore/store/local/placement.h"
#include "objstore/store/local/protocol/authority.h"

namespace strata::store::local {

// What to do with a blob that does not fit on the target.
enum class OnNoSpace : uint8_t {
  kFail,  // kNoSpace: the drive can be filled later
  kSkip,  // the drive is needed now: it lacks the bytes until a read or a scrub brings it
};

// The base of the parts of recovery, which name drives by their member's number.
class RecoveryPart {
 protected:
  explicit RecoveryPart(Members& members) : members_(members) {}
  [[nodiscard]] drive::Drive& drive(size_t member) const { return *members_.all[member].drive; }
  // A drive may go out of service at any time, but none returns during recovery.
  [[nodiscard]] bool usable(size_t member) const { return members_.all[member].in_service(); }

  Members& members_;
};

class Reconciler : RecoveryPart {
 public:
  Reconciler(Members& members, const Placement& placement, const std::vector<LogState>& log_state,
             size_t target, OnNoSpace on_no_space)
      : RecoveryPart(members),
        placement_(placement),
        log_state_(log_state),
        target_(target),
        on_no_space_(on_no_space),
        batch_(drive(target).index().batch()) {}

  // The placement's authoritative members: the eligible ones with the highest log position, the
  // preferred one first. Empty if none is eligible.
  [[nodiscard]] std::vector<size_t> authorities(uint64_t placement) const;
  [[nodiscard]] bool belongs(uint64_t placement) const;

  [[nodiscard]] Status row(const std::string& key, uint64_t placement);
  [[nodiscard]] Status blob(const drive::Id128& id, uint64_t placement);
  // Like row() and blob(), but with explicit source drives.
  [[nodiscard]] Status row_from(const std::string& key, const std::vector<size_t>& sources);
  [[nodiscard]] Status blob_from(const drive::Id128& id, const std::vector<size_t>& sources);
  // The target's log gets the entry, or loses it.
  void put_log(const drive::LogRecord& entry);
  void remove_log(uint64_t sequence);
  // Discards the target's log, which has gaps after a full comparison, and leaves only a marker.
  void reset_log(const LogState& to);
  [[nodiscard]] drive::Batch& batch() noexcept { return batch_; }

  // Writes the batch.
  [[nodiscard]] Status write();
  // Writes the batch if it is large, after marking the drive as being filled.
  [[nodiscard]] Status write_if_large();
  // Writes the rest, without the mark, and removes files that no record owns any more.
  [[nodiscard]] Status finish();
  // From now on an interrupted recovery leaves a drive that is known to be incomplete.
  [[nodiscard]] Status mark_filling();
  // Until finish() the drive stays marked, or not marked, as it is.
  void keep_mark() noexcept { marked_ = true; }
  [[nodiscard]] uint64_t changed() const noexcept { return changed_; }

 private:
  [[nodiscard]] Status damaged_row(const std::string& key, size_t source);
  [[nodiscard]] Status copy_blob(const drive::BlobName& blob, const drive::BlobRecord& record,
                                 const std::vector<size_t>& sources);
  [[nodiscard]] Status copy_small(const drive::BlobName& blob, size_t source);
  void forget_blob(const drive::Id128& id, const drive::BlobRecord& record);

  const Placement& placement_;
  const std::vector<LogState>& log_state_;
  size_t target_;
  OnNoSpace on_no_space_;
  drive::Batch batch_;
  std::vector<io::SpaceHold> space_hold_;  // for the small blobs in batch_
  std::vector<drive::Id128> unowned_files_;
  bool marked_ = false;
  uint64_t changed_ = 0;
};

}  // namespace strata::store::local
