// The migration state machine: start, copy passes, cutover and cancel.
#include "objstore/services/migration/move_worker.h"

#include <fmt/format.h>

#include <thread>
#include <utility>

#include "common/base/log.h"

namespace strata::migration {
namespace {

using State = MoveStatus::State;

constexpr Duration kInSyncEvery = std::chrono::seconds(5);
constexpr Duration kNothingToDo = std::chrono::seconds(1);
constexpr Duration kShortPass = std::chrono::seconds(3);
constexpr Duration kSettleTimeout = std::chrono::seconds(15);
constexpr std::chrono::milliseconds kCommitsPollInterval{2};

}  // namespace

MoveWorker::MoveWorker(Deps deps)
    : deps_(std::move(deps)),
      fence_({deps_.store, deps_.loops, deps_.pool, deps_.refuse_changes,
              [this] { return settle(); }}) {}

MoveWorker::~MoveWorker() = default;

Status MoveWorker::settle() const {
  const Deadline deadline = Deadline::after(kSettleTimeout);
  while (deps_.commits_in_flight()) {
    if (deadline.passed(std::chrono::steady_clock::now())) {
      return Error(Code::kTimeout, "a change that was taken before has not ended yet");
    }
    std::this_thread::sleep_for(kCommitsPollInterval);
  }
  return deps_.settle(deadline);
}

MoveStatus MoveWorker::status() const {
  const bool ending = ending_;
  const std::optional<CutoverMarker> cutover = fence_.now();
  const MutexLock lock(status_mutex_);
  MoveStatus now = status_;
  if (!cutover) return now;
  now.to = cutover->to;
  now.state =
      cutover->stage == CutoverMarker::Stage::kFinished ? State::kFinished : State::kFinishing;
  now.interrupted = now.state == State::kFinishing && !ending;
  if (now.state == State::kFinished) now.error.clear();
  return now;
}

std::string MoveWorker::notice() const {
  const std::optional<CutoverMarker> cutover = fence_.now();
  if (!cutover) return {};
  const bool finished = cutover->stage == CutoverMarker::Stage::kFinished;
  return fmt::format(
      "everything {} to {}, and no change is taken here: {}, or `strata move --cancel`",
      finished ? "was moved" : "is being moved", cutover->to,
      finished ? "serve from there" : "`strata move --finish`");
}

Status MoveWorker::start(const std::string& to, const std::string& data_pool) {
  const MutexLock one_command(commands_);
  const MoveStatus now = status();
  if (now.state != State::kNone && now.to != to) {
    return Error(Code::kConflict, fmt::format("a move to {} is under way: end it, or `strata move "
                                              "--cancel` first",
                                              now.to));
  }
  if (now.state == State::kFinishing) ending_ = true;
  if (now.state != State::kNone) return {};
  TRY(deps_.check_can_move(to));
  const MutexLock lock(mutex_);
  forget();
  TRY_ASSIGN(auto target, deps_.open(to));
  TRY(target->claim(data_pool));
  target_ = std::move(target);
  pass_began_ = deps_.clock.steady_now();
  last_pass_ = Duration::max();
  const MutexLock status_lock(status_mutex_);
  status_.state = State::kCopying;
  status_.to = to;
  return {};
}

Status MoveWorker::finish() {
  const MutexLock one_command(commands_);
  const MoveStatus now = status();
  if (now.state == State::kNone) {
    return Error(Code::kNotFound, "no move is under way: begin one with `strata move --to PLACE`");
  }
  if (now.state == State::kCopying) {
    return Error(
        Code::kConflict,
        "most is not copied yet, and changes would be refused for long: wait until `strata "
        "move` says that the copy is in step");
  }
  if (now.state == State::kInSync) {
    const std::optional<store::ClusterStatus> cluster = deps_.store.status().cluster;
    if (cluster && cluster->servers > 1) {
      return Error(Code::kConflict,
                   fmt::format("{} other servers still change this pool: stop them first",
                               cluster->servers - 1));
    }
    TRY(deps_.check_can_move(now.to));
    const Status packed = deps_.pack();
    const auto closed = packed.ok() ? fence_.change(std::nullopt, CutoverMarker{.to = now.to})
                                    : Result<std::optional<CutoverMarker>>(packed.error());
    if (!fence_.now()) deps_.unpack();
    TRY(closed);
  }
  if (now.state != State::kFinished) ending_ = true;
  return {};
}

void MoveWorker::forget() {
  target_.reset();
  settled_.reset();
  ending_ = false;
  const MutexLock lock(status_mutex_);
  status_ = MoveStatus{.to = {}, .error = {}, .failures = status_.failures};
}

// Only warns, so that the source can resume even if the target is broken.
std::string MoveWorker::close_to_servers(const std::string& to) {
  const auto unused = [&]() REQUIRES(mutex_) -> Result<bool> {
    if (!target_) {
      TRY_ASSIGN(target_, deps_.reopen(to));
    }
    return target_ ? target_->close_to_servers() : Result<bool>(false);
  }();
  if (unused.ok() && *unused) return {};
  if (unused.ok()) {
    return fmt::format(
        "a server has started on {} since. What was changed there is not here, and from now on "
        "both places take changes: use only one of them",
        to);
  }
  return fmt::format("{} could not be closed to servers ({}). It is out of date from now on", to,
                     unused.error().message);
}

Result<std::string> MoveWorker::cancel() {
  const MutexLock one_command(commands_);
  cancelling_ = true;
  const MutexLock lock(mutex_);
  cancelling_ = false;
  TRY(fence_.refresh(true));
  const std::optional<CutoverMarker> cutover = fence_.now();
  std::string warning = cutover || target_ ? close_to_servers(status().to) : std::string();
  // Before that stage no server can have started there.
  if (!cutover || cutover->stage == CutoverMarker::Stage::kClosed) warning.clear();
  forget();
  if (cutover) TRY(fence_.change(cutover, std::nullopt));
  TRY(fence_.settle());
  TRY(deps_.clean_up());
  const MutexLock status_lock(status_mutex_);
  status_.failures = 0;
  return warning;
}

Result<worker::Step> MoveWorker::step() {
  worker::Step next{.bytes = 0, .more = false, .wait = kNothingToDo};
  if (cancelling_ || !fence_.refresh(false).ok()) return next;
  const MutexLock lock(mutex_);
  const bool ending = ending_;
  const std::optional<CutoverMarker> cutover = fence_.now();
  Status outcome;
  if (ending && !cutover) {
    forget();  // cancelled through a peer
  } else if (ending && cutover->stage != CutoverMarker::Stage::kFinished) {
    outcome = end(*cutover, next);
  } else if (!cutover && target_) {
    outcome = copy(next);
  }
  if (outcome.ok()) return next;
  const MutexLock status_lock(status_mutex_);
  ++status_.failures;
  status_.error = outcome.error().message;
  return outcome.error();
}

Result<bool> MoveWorker::step_target(worker::Step& next) {
  MoveStatus before;
  const uint64_t read_before = target_->count(before);
  Result<bool> ended = target_->step();
  const MutexLock lock(status_mutex_);
  next.bytes = target_->count(status_) - read_before;
  next.more = true;
  if (ended.ok() && *ended) {
    ++status_.passes;
    status_.error.clear();
  }
  return ended;
}

Status MoveWorker::copy(worker::Step& next) {
  TRY_ASSIGN(const bool ended, step_target(next));
  if (!ended) return {};
  const SteadyTime now = deps_.clock.steady_now();
  const Duration took = now - std::exchange(pass_began_, now);
  const bool shrinks = took < std::exchange(last_pass_, took) / 4 * 3;
  const MutexLock lock(status_mutex_);
  // The cutover blocks writes for about as long as the next pass would take.
  if (took <= kShortPass || !shrinks) status_.state = State::kInSync;
  if (status_.state != State::kInSync) return {};
  // The target is in sync, so the next pass can wait.
  next.more = false;
  next.wait = kInSyncEvery;
  return {};
}

Status MoveWorker::end(const CutoverMarker& cutover, worker::Step& next) {
  const bool copied = cutover.stage == CutoverMarker::Stage::kCopied;
  if (!target_) {
    TRY_ASSIGN(auto target, deps_.open(cutover.to));
    if (!copied) TRY(target->claim({}));
    target_ = std::move(target);
  }
  if (copied) {
    TRY(deps_.clean_up());
    TRY(target_->open_to_servers());
    const auto finished =
        fence_.change(cutover, CutoverMarker{CutoverMarker::Stage::kFinished, cutover.to});
    // Cancelled through another server, which may have found the target still closed.
    if (!fence_.now()) TRY(target_->close_to_servers());
    TRY(finished);
    target_.reset();
    log::info("move.finished", {{"to", cutover.to}});
    return {};
  }
  if (settled_ != cutover) {
    TRY(fence_.settle());
    target_->begin_again();
    settled_ = cutover;
  }
  TRY_ASSIGN(const bool ended, step_target(next));
  if (!ended || !target_->in_sync()) return {};
  TRY(target_->finalize());
  TRY(fence_.change(cutover, CutoverMarker{CutoverMarker::Stage::kCopied, cutover.to}));
  return {};
}

worker::Progress MoveWorker::progress() const {
  const MoveStatus now = status();
  worker::Progress progress;
  progress.done = now.rows;
  progress.unit = "rows";
  progress.note = now.state == State::kNone
                      ? std::string()
                      : fmt::format("{}: {}", now.to, codec::json_name(now.state));
  return progress;
}

}  // namespace strata::migration
