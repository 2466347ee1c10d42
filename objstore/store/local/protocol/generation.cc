// The rounds of a generation: promise, accept and confirm.
#include "objstore/store/local/protocol/generation.h"

#include <algorithm>

#include "objstore/store/local/protocol/sequence.h"

namespace strata::store::local {

namespace {

// The drives that take part in a generation. One whose write fails takes no further part.
class Acceptors {
 public:
  Acceptors(const std::vector<drive::Identity>& drives, const StoreIdentity& store)
      : store_(store) {
    for (size_t i = 0; i < drives.size(); ++i) {
      indexes_.push_back(i);
      ids_.push_back(drives[i].drive);
    }
  }

  // Gives each drive its entry of `identities`.
  void write(const std::vector<drive::Identity>& identities) {
    size_t kept = 0;
    for (size_t i = 0; i < indexes_.size(); ++i) {
      if (!store_(indexes_[i], identities[indexes_[i]])) continue;
      indexes_[kept] = indexes_[i];
      ids_[kept++] = ids_[i];
    }
    indexes_.resize(kept);
    ids_.resize(kept);
  }
  [[nodiscard]] DriveIds ids() const noexcept { return ids_; }

 private:
  const StoreIdentity& store_;
  std::vector<size_t> indexes_;
  std::vector<drive::Id128> ids_;
};

drive::Identity with_generation(drive::Identity record, drive::Generation generation,
                                DriveIds attending) {
  drive::History& history = record.history;
  if (history.generation.number > 0) history.ancestors.push_back(history.generation);
  if (history.ancestors.size() > drive::kAncestorsMax) {
    history.ancestors.erase(history.ancestors.begin());
  }
  history.generation = generation;
  history.promised = generation.number;
  for (const drive::Id128& drive : attending) {
    std::erase_if(history.attended, [&](const drive::Attendance& a) { return a.drive == drive; });
    history.attended.push_back({drive, generation});
  }
  std::erase_if(history.attended,
                [&](const drive::Attendance& a) { return !record.has_member(a.drive); });
  std::ranges::sort(history.attended, {}, &drive::Attendance::drive);
  return record;
}

}  // namespace

uint64_t next_generation(std::span<const drive::Identity> drives, uint64_t last_sequence) {
  uint64_t highest = epoch_of(last_sequence);
  for (const drive::Identity& drive : drives) highest = std::max(highest, drive.history.promised);
  return highest + 1;
}

Decision begin_generation(Proposal& proposal, drive::Generation generation,
                          std::vector<drive::Identity> drives, const StoreIdentity& store) {
  Acceptors acceptors(drives, store);
  if (!may_decide(proposal, acceptors.ids())) return Decision::kRefused;

  // Promise. Every later start sees the number, so no two generations with lists share one.
  for (drive::Identity& drive : drives) {
    drive.format = drive::kDriveFormat;
    drive.history.promised = generation.number;
  }
  acceptors.write(drives);
  if (!may_decide(proposal, acceptors.ids())) return Decision::kRefused;

  // Accept. Every later start continues this generation, once a majority has it.
  drive::Identity record = with_generation(proposal.record, generation, acceptors.ids());
  record.format = drive::kDriveFormat;
  std::vector<drive::Identity> accepted(drives.size(), record);
  for (size_t i = 0; i < drives.size(); ++i) {
    accepted[i].drive = drives[i].drive;
    accepted[i].history.confirmed = drives[i].history.confirmed;
  }
  acceptors.write(accepted);
  if (!may_decide(proposal, acceptors.ids())) {
    acceptors.write(drives);  // so that a failed command is not carried out later
    return Decision::kInDoubt;
  }

  // Confirm. From now on a drive may take writes, and no history that lacks this generation may
  // overwrite it.
  for (drive::Identity& drive : accepted) drive.history.confirmed = generation;
  acceptors.write(accepted);
  record.history.confirmed = generation;
  proposal.record = std::move(record);
  return Decision::kValid;
}

drive::Identity with_promise_of(const drive::Identity& record, drive::Identity drive) {
  drive.format = drive::kDriveFormat;
  drive.history.promised = std::max(drive.history.promised, record.history.generation.number);
  return drive;
}

StartMode start_mode(const Proposal& proposal, Decision decision) {
  if (decision == Decision::kValid) return StartMode::kWrites;
  if (!proposal.undone.empty()) return StartMode::kRefused;
  return proposal.record.replicas == 1 ? StartMode::kWrites : StartMode::kReadOnly;
}

}  // namespace strata::store::local
