// Drives the joins, promotes filled drives, switches the member list, and sweeps strays.
#include "objstore/store/local/members/resync.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/log.h"
#include "objstore/store/local/members/barrier.h"

namespace strata::store::local {

namespace {

// The poll interval while idle; commands are rare.
constexpr Duration kIdleWait = std::chrono::milliseconds(500);
constexpr Duration kCloseWait = std::chrono::seconds(5);

std::unique_ptr<View> with_role(const View& view, size_t instance, Role role) {
  auto next = std::make_unique<View>(view);
  const auto set = [&](Plan& plan) {
    for (Assignment& assignment : plan.assignments) {
      if (assignment.instance == instance) assignment.role = role;
    }
  };
  set(next->current);
  if (next->next) set(*next->next);
  return next;
}

}  // namespace

Resync::Resync(Core& core, Generations generations)
    : core_(core), generations_(std::move(generations)) {}

std::optional<uint32_t> Resync::percent(size_t instance) const {
  const MutexLock lock(mutex_);
  const auto found = joins_.find(instance);
  if (found == joins_.end()) return std::nullopt;
  return found->second.join->percent();
}

uint32_t Resync::move_percent() const {
  const std::vector<size_t> instances = gaining();
  uint32_t sum = 0;
  const MutexLock lock(mutex_);
  for (const size_t instance : instances) {
    const auto found = joins_.find(instance);
    if (found == joins_.end() || !found->second.for_next) continue;
    sum += found->second.complete ? 100 : found->second.join->percent();
  }
  return instances.empty() ? 0 : sum / static_cast<uint32_t>(instances.size());
}

worker::Progress Resync::progress() const {
  const MutexLock lock(mutex_);
  worker::Progress now = progress_;
  now.unit = "percent";
  now.total = joins_.size() * 100;
  for (const auto& [instance, joining] : joins_) {
    now.done += joining.complete ? 100 : joining.join->percent();
    now.findings += joining.join->changed();
  }
  return now;
}

void Resync::forget_sweep() {
  sweep_.reset();
}

std::string Resync::blocked_reason() const {
  const MutexLock lock(mutex_);
  return blocked_reason_;
}

bool Resync::accept_unreadable(size_t instance) {
  return check_ && check_->accept_loss(instance);
}

void Resync::forget_move() {
  check_.reset();
  std::vector<size_t> instances;
  {
    const MutexLock lock(mutex_);
    for (const auto& [instance, joining] : joins_) {
      if (joining.for_next) instances.push_back(instance);
    }
    std::erase_if(joins_, [](const auto& entry) { return entry.second.for_next; });
  }
  for (const size_t instance : instances) {
    drive::Drive& drive = core_.drive(instance);
    // If this fails, the drive is out of service, or clears its tombstones at its next join.
    (void)run_on_drive(core_, instance,
                       [&drive](drive::Index&) { return drive.committer().remember_gone(false); });
  }
}

void Resync::close_later(size_t instance) {
  left_.push_back({instance, core_.pins.mark()});
}

Result<worker::Step> Resync::step() {
  const MutexLock members(members_mutex_);
  Result<worker::Step> done = next_piece();
  const MutexLock lock(mutex_);
  const bool held =
      !done.ok() && (done.error().code == Code::kCorrupt || done.error().code == Code::kConflict);
  blocked_reason_ = held ? done.error().message : std::string();
  if (held && done.error().reason == drive::kReasonIndexDamaged) {
    blocked_reason_ += "; cancel the move, and salvage that drive";
  }
  if (!done.ok()) {
    progress_.note = done.error().message;
  } else if (done->more) {
    progress_.note = "drives are being filled";
  } else {
    progress_.note = "every drive holds what it should";
  }
  return done;
}

Result<worker::Step> Resync::next_piece() {
  close_left();
  // A drive that went out of service joins again when it comes back.
  {
    const MutexLock lock(mutex_);
    std::erase_if(joins_,
                  [&](const auto& entry) { return !core_.instance(entry.first).in_service(); });
  }
  TRY(generations_.check_not_switching());
  if (!generations_.has_epoch()) {
    if (!core_.view().next) return worker::Step{.bytes = 0, .more = false, .wait = kIdleWait};
    return core_.too_few_drives_for_all("the move waits until most drives are in service");
  }
  bool idle = false;
  TRY_ASSIGN(worker::Step step, join_members(idle));
  if (idle && core_.view().next) {
    TRY_ASSIGN(step, join_next(idle));
  } else if (idle && core_.view().strays) {
    TRY_ASSIGN(step, sweep(idle));
  }
  step.more = !idle;
  step.wait = kIdleWait;
  return step;
}

Result<bool> Resync::advance(size_t instance, bool for_next, uint64_t& bytes) {
  const auto found = joins().find(instance);
  if (found == joins().end()) {
    std::optional<uint64_t> agreed;
    if (const auto known = agreed_.find(instance); known != agreed_.end() && !for_next) {
      agreed = known->second;
    }
    TRY_ASSIGN(std::unique_ptr<Join> join, Join::begin(core_, instance, for_next, agreed));
    agreed_.erase(instance);
    const MutexLock lock(mutex_);
    joins_[instance] = Joining{.join = std::move(join), .for_next = for_next, .complete = false};
    return false;
  }
  const Joining& joining = found->second;
  if (joining.complete) return true;
  TRY_ASSIGN(const Join::StepResult stepped, joining.join->step());
  bytes += stepped.bytes;
  if (!stepped.complete) return false;
  const MutexLock lock(mutex_);
  joins_.at(instance).complete = true;
  return true;
}

// Persists the end of a drive's backfill, before anything relies on the drive.
Status Resync::complete(size_t instance, bool was_filling) {
  drive::Drive& drive = core_.drive(instance);
  const uint64_t begun_at = joins().at(instance).join->begun_at();
  const auto work = [&drive, begun_at, was_filling](drive::Index&) -> Status {
    drive::Committer& committer = drive.committer();
    TRY(committer.remember_gone(false));
    TRY(committer.set_log_start(std::max(begun_at, committer.log_start())));
    return was_filling ? drive.set_mark(drive::kFillingName, false) : Status();
  };
  Status written = run_on_drive(core_, instance, work);
  if (!written.ok() && written.error().code != Code::kTimeout) {
    return drive.health().write_failed(written.error());
  }
  return written;
}

Status Resync::promote(size_t instance) {
  TRY(pass_barrier(core_, with_role(core_.view(), instance, Role::kCounted)));
  TRY(complete(instance, true));
  core_.order.locked([&] { core_.set_view(with_role(core_.view(), instance, Role::kServing)); });
  log::info("drive.joined", {{"path", core_.instance(instance).path},
                             {"changes", joins().at(instance).join->changed()}});
  const MutexLock lock(mutex_);
  joins_.erase(instance);
  return {};
}

Result<worker::Step> Resync::join_members(bool& idle) {
  worker::Step step;
  for (const Assignment& assignment : core_.view().current.assignments) {
    if (assignment.role == Role::kServing || !core_.instance(assignment.instance).in_service())
      continue;
    TRY_ASSIGN(const bool complete, advance(assignment.instance, false, step.bytes));
    if (complete) TRY(promote(assignment.instance));
    return step;
  }
  idle = true;
  return step;
}

// Drives that hold more after the move than before: new ones, and all when one leaves.
std::vector<size_t> Resync::gaining() const {
  const View& view = core_.view();
  if (!view.next) return {};
  const auto stays = [&](const Assignment& assignment) {
    return std::ranges::any_of(view.next->assignments, [&](const Assignment& p) {
      return p.member.slot == assignment.member.slot;
    });
  };
  const bool one_leaves = !std::ranges::all_of(view.current.assignments, stays);
  std::vector<size_t> instances;
  for (const Assignment& assignment : view.next->assignments) {
    if (assignment.member.is_lost()) continue;
    if (one_leaves || view.current.assignment_of(assignment.instance) == nullptr)
      instances.push_back(assignment.instance);
  }
  return instances;
}

Result<worker::Step> Resync::join_next(bool& idle) {
  worker::Step step;
  idle = false;
  // A loss may have been accepted since the move began.
  if (const Status possible = check_move_has_targets(core_.view()); !possible.ok()) {
    return possible.error().with_context(
        "the move cannot end, so cancel it: `strata drive return` the drive that leaves");
  }
  const std::vector<size_t> instances = gaining();
  for (const size_t instance : instances) {
    if (core_.instance(instance).in_service()) continue;
    return Error(Code::kIo,
                 fmt::format("the move waits for drive {}, which is not in service: `strata drive "
                             "return` it, or give the move up: `strata drive drain` the new drive, "
                             "or `return` the one that leaves",
                             core_.instance(instance).path));
  }
  bool all = true;
  for (const size_t instance : instances) {
    TRY_ASSIGN(const bool complete, advance(instance, true, step.bytes));
    all = all && complete;
    if (!complete) break;
  }
  if (!all) {
    check_.reset();
    return step;
  }
  TRY_ASSIGN(const bool agreed, check_move(step.bytes));
  if (agreed) TRY(switch_members());
  return step;
}

Result<bool> Resync::check_move(uint64_t& bytes) {
  if (!check_) {
    std::map<size_t, uint64_t> begun_at;
    for (const size_t instance : gaining())
      begun_at[instance] = joins().at(instance).join->begun_at();
    check_ = std::make_unique<MoveCheck>(core_, std::move(begun_at));
  }
  TRY_ASSIGN(const MoveCheck::Outcome outcome, check_->step(bytes));
  if (outcome != MoveCheck::Outcome::kCopyAgain) return outcome == MoveCheck::Outcome::kComplete;
  forget_move();
  return Error(Code::kCorrupt,
               "a drive lacks something that was to be copied to it; the move compares all again");
}

// Afterwards the drives of `next` have every change that succeeded, and every one that will.
Status Resync::count_next() {
  const std::vector<size_t> instances = gaining();
  auto counted = std::make_unique<View>(core_.view());
  counted->next_counted = true;
  TRY(pass_barrier(core_, std::move(counted)));
  for (const size_t instance : instances) {
    TRY(complete(instance, core_.view().current.assignment_of(instance) == nullptr));
  }
  return {};
}

Status Resync::switch_members() {
  TRY(generations_.check(begin_switch(generations_.record())));
  const View& uncounted = core_.view();
  Status begun = count_next();
  if (begun.ok()) {
    begun = generations_.change(begin_switch(generations_.record()),
                                std::make_unique<View>(core_.view()));
  }
  if (!begun.ok()) {
    // Commits must not depend on a drive for which the move now waits.
    core_.order.locked([&] { core_.set_view(std::make_unique<View>(uncounted)); });
    return begun;
  }
  const View& before = core_.view();
  auto after = std::make_unique<View>(
      View{.current = *before.next, .next = std::nullopt, .next_counted = false, .strays = true});
  for (Assignment& assignment : after->current.assignments) {
    const Assignment* was = before.current.assignment_of(assignment.instance);
    assignment.role = was != nullptr ? was->role : Role::kServing;
  }
  std::vector<size_t> leaving;
  for (const Assignment& assignment : before.current.assignments) {
    if (after->current.assignment_of(assignment.instance) == nullptr)
      leaving.push_back(assignment.instance);
  }
  // If this fails, either list may be the valid one, so commits go on needing both.
  TRY(generations_.change(end_switch(generations_.record()), std::move(after)));
  switched_at_ = core_.pins.mark();
  for (const size_t instance : leaving) {
    const std::string& path = core_.instance(instance).path;
    log::info("drive.left", {{"path", path}});
    const auto has_path = [&](const Assignment& assignment) {
      return core_.instance(assignment.instance).path == path;
    };
    const bool stays = std::ranges::any_of(core_.view().current.assignments, has_path);
    if (core_.drive_left && !path.empty() && !stays) core_.drive_left(path);
    close_later(instance);
  }
  check_.reset();
  const MutexLock lock(mutex_);
  joins_.clear();
  return {};
}

void Resync::close_left() {
  std::erase_if(left_, [&](const Left& left) {
    const DriveInstance& instance = core_.instance(left.instance);
    if (!instance.drive || !core_.pins.released_since(left.mark)) return !instance.drive;
    return instance.drive->close("it has left the cluster", Deadline::after(kCloseWait)).ok();
  });
}

// A drive that commits did not wait for may still have a change from the old membership queued. It
// would become a stray after the sweep has passed.
Status Resync::settle_members() {
  const View& view = core_.view();
  if (settled_layout_ == view.layout) return {};
  TRY(pass_barrier(core_, std::make_unique<View>(view)));
  settled_layout_ = view.layout;
  return {};
}

Result<worker::Step> Resync::sweep(bool& idle) {
  worker::Step step;
  idle = true;
  if (!core_.pins.released_since(switched_at_)) return step;  // somebody may still read there
  TRY(settle_members());
  if (sweep_ && !core_.instance(sweep_->instance()).in_service()) sweep_.reset();
  if (!sweep_) {
    for (const Assignment& assignment : core_.view().current.assignments) {
      if (!core_.instance(assignment.instance).in_service()) continue;
      TRY_ASSIGN(const bool strays,
                 core_.drive(assignment.instance).records().has_mark(drive::kStraysName));
      if (!strays) continue;
      sweep_ = std::make_unique<StraySweep>(core_, assignment.instance);
      break;
    }
  }
  if (!sweep_) {
    core_.order.locked([&] {
      auto clean = std::make_unique<View>(core_.view());
      clean->strays = false;
      core_.set_view(std::move(clean));
    });
    return step;
  }
  idle = false;
  TRY_ASSIGN(const bool done, sweep_->step());
  if (done) sweep_.reset();
  return step;
}

}  // namespace strata::store::local
