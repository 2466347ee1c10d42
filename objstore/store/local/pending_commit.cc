// Chooses a commit's drives, reserves space on them, and counts the quorum.
#include "objstore/store/local/pending_commit.h"

#include <algorithm>

namespace strata::store::local {

void PendingCommit::choose_targets(const View& view) {
  targets_.clear();
  const auto add = [&](const Assignment& assignment, bool serving, bool counted) {
    const auto same = [&](const Target& target) { return target.instance == assignment.instance; };
    if (!core_.instance(assignment.instance).in_service() || std::ranges::any_of(targets_, same))
      return;
    // A drive that is being filled and falls behind slows the clients down instead of its queue
    // filling up, which would refuse them.
    const bool awaited = serving || counted || core_.drive(assignment.instance).committer().lags();
    targets_.push_back({assignment.instance, assignment.member.drive, serving, awaited});
  };
  for (const size_t slot : view.current.placement.targets(change_.placement)) {
    const Assignment& assignment = view.current.assignments[slot];
    add(assignment, assignment.role == Role::kServing, assignment.role == Role::kCounted);
  }
  next_quorum_ = 0;
  if (!view.next) return;
  for (const size_t slot : view.next->placement.targets(change_.placement)) {
    add(view.next->assignments[slot], false, view.next_counted);
  }
  if (!view.next_counted) return;
  next_quorum_ = view.next->placement.quorum();
  for (Target& target : targets_) {
    target.in_next = target.awaited && view.next->holds(target.instance, change_.placement);
  }
}

// Whether the drive does not serve yet, and the serving drives are on other disks.
bool PendingCommit::can_do_without(size_t instance) const {
  const io::SpaceShare& share = core_.drive(instance).space().share();
  return std::ranges::none_of(core_.serving(), [&](size_t other) {
    return core_.drive(other).space().share().same_filesystem(share);
  });
}

Result<bool> PendingCommit::hold_space() {
  for (Target& target : targets_) {
    drive::Drive& drive = core_.drive(target.instance);
    Result<io::SpaceHold> space_hold = drive.space().hold_for_change(change_);
    if (!space_hold.ok()) {
      if (target.serving || !can_do_without(target.instance)) return std::move(space_hold).error();
      drive.health().let_wait("it could not take a change: " + space_hold.error().message);
      return false;
    }
    target.space_hold = std::move(space_hold).value();
  }
  return true;
}

Result<bool> PendingCommit::submit(const std::shared_ptr<PendingCommit>& commit, const View& view) {
  Core& core = commit->core_;
  drive::Change& change = commit->change_;
  std::vector<Target>& targets = commit->targets_;
  commit->choose_targets(view);
  const auto serving = std::ranges::count_if(targets, [](const Target& t) { return t.serving; });
  const auto in_next = std::ranges::count_if(targets, &Target::in_next);
  if (static_cast<size_t>(serving) < core.quorum() ||
      static_cast<size_t>(in_next) < commit->next_quorum_) {
    return core.too_few_drives(change.placement);
  }
  const size_t weight = change.weight();
  if (weight > drive::kChangeBytesMax) return Error(Code::kTooLarge, "too much in one commit");
  const size_t uncounted = change.uncounted_weight();
  for (const Target& target : targets) {
    if (!core.drive(target.instance).committer().has_capacity(uncounted)) {
      return Error(Code::kBusy, "too many changes are waiting for the drives; try again");
    }
  }
  Result<bool> has_capacity = commit->hold_space();
  if (!has_capacity.ok() || !*has_capacity) {
    targets.clear();  // release the space now, so that concurrent commits can use it
    return has_capacity;
  }
  commit->left_ = static_cast<size_t>(
      std::ranges::count_if(targets, [](const Target& t) { return t.awaited; }));
  commit->left_to_flush_ = commit->left_.load();
  const auto still_the_view = [&] { return &core.view() == &view; };
  return core.order.begin(change, core.all_in_service(view), still_the_view, [&] {
    // Nothing reads it with one copy, and such a drive may take writes while it has format 2.
    if (core.replicas == 1) change.failed = 0;
    for (const Target& target : targets) core.drive(target.instance).committer().submit(commit);
  });
}

PendingCommit::Target* PendingCommit::target_of(size_t instance) {
  const auto target =
      std::ranges::find_if(targets_, [&](const Target& one) { return one.instance == instance; });
  return target == targets_.end() ? nullptr : &*target;
}

void PendingCommit::flushed(size_t drive_tag) noexcept {
  const Target* target = target_of(drive_tag);
  if (target == nullptr || !target->awaited || --left_to_flush_ > 0) return;
  const bool durable = is_durable();
  if (durable) note_receipts();
  core_.order.flushed(change_, durable);
}

bool PendingCommit::has_kept(const Target& target) const {
  return target.serving && core_.instance(target.instance).in_service();
}

bool PendingCommit::is_durable() const {
  const auto kept =
      std::ranges::count_if(targets_, [this](const Target& one) { return has_kept(one); });
  return static_cast<size_t>(kept) >= core_.quorum();
}

void PendingCommit::note_receipts() {
  if (!needs_receipts(core_.replicas, core_.view().current.assignments.size())) return;
  for (const Target& target : targets_) {
    if (has_kept(target)) core_.receipts.add({target.drive, change_.sequence});
  }
}

void PendingCommit::ended(size_t drive_tag, const Status& status) noexcept {
  Target* target = target_of(drive_tag);
  if (target == nullptr) return;
  target->space_hold.release();
  if (!target->awaited) return;
  if (status.ok() && target->serving) ++flushed_;
  if (status.ok() && target->in_next) ++flushed_in_next_;
  if (--left_ == 0) finish();
}

void PendingCommit::overdue() noexcept {
  if (outcome_set_.exchange(true)) return;
  outcome_.set(Error(Code::kIo, kReasonTooFewDrives,
                     "the disk is full, and the change waits for room there; whether it will be "
                     "made is not known"));
}

void PendingCommit::finish() {
  // A drive that failed has gone out of service by now, so every drive in service has flushed.
  const bool succeeded = flushed_ >= core_.quorum() && flushed_in_next_ >= next_quorum_;
  if (succeeded && core_.durability == drive::Durability::kStrict) note_receipts();
  core_.order.ended(change_, succeeded);
  if (succeeded && !change_.drops.empty()) {
    core_.pins.dropped(DroppedBlobs{.placement = change_.placement, .blobs = change_.drops});
  }
  if (outcome_set_.exchange(true)) return;
  if (succeeded) {
    outcome_.set(change_.sequence);
  } else {
    outcome_.set(core_.too_few_drives(change_.placement)
                     .with_context("whether the change was made is not known"));
  }
}

}  // namespace strata::store::local
