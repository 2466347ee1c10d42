// Counts requests up to the point, and decides when held ones go on.
#include "common/gateway/fault_test/trial.h"

#include <set>
#include <utility>

#include "common/auth/access/pattern.h"
#include "common/gateway/fault_test/key_shape.h"

namespace strata::fault_test {
namespace {

// For a client that retries without a pause.
constexpr uint64_t kOutageHitsMax = 50;
constexpr std::chrono::seconds kRunningWritesTimeout{10};
constexpr uint64_t kWholeTraceLinesMax = 40;
constexpr uint64_t kLinesBeforeFault = 6;
constexpr uint64_t kLinesAfterFault = 12;

}  // namespace

Trial::Turn Trial::admit(bool writes) {
  if (!is_late()) return Turn::kGo;
  const MutexLock lock(mutex_);
  const bool is_due =
      spec_.fault == FaultKind::kSlowWrite ? writes : writes_since_hold_ >= spec_.later_writes;
  if (hold_ == Hold::kHeld && is_due) hold_ = Hold::kReleased;
  return hold_ == Hold::kReleased ? Turn::kWait : Turn::kGo;
}

bool Trial::reaches_point(const TraceLine& line) {
  const Point& point = spec_.point;
  return spec_.fault && copy_ == spec_.copy && line.api == point.api &&
         line.operation == point.operation && line.condition.empty() != point.conditional &&
         access::glob_matches(point.pattern, line.shape) && ++matched_ == point.occurrence;
}

Trial::Choice Trial::choose(const TraceLine& line, const std::string& identity) {
  const MutexLock lock(mutex_);
  if (paused_) return Choice::kIgnore;
  if (reaches_point(line)) {
    chosen_ = identity;
    fault_end_ = Deadline::after(std::chrono::milliseconds(spec_.outage_ms));
    return Choice::kFault;
  }
  if (identity != chosen_) return Choice::kRecord;
  if (spec_.fault == FaultKind::kOutage && ++outage_hits_ < kOutageHitsMax &&
      !fault_end_.passed(std::chrono::steady_clock::now())) {
    return Choice::kFault;
  }
  summary_.retried = true;
  return Choice::kRecord;
}

void Trial::hold() {
  const MutexLock lock(mutex_);
  summary_.fired = true;
  // The workload may have ended since the request was chosen.
  hold_ = paused_ ? after_hold() : Hold::kHeld;
  writes_since_hold_ = 0;
}

Trial::Turn Trial::held_turn() const {
  const MutexLock lock(mutex_);
  if (hold_ == Hold::kHeld) return Turn::kWait;
  return hold_ == Hold::kReleased ? Turn::kGo : Turn::kDrop;
}

uint64_t Trial::add_locked(TraceLine line) {
  line.number = ++summary_.total;
  line.copy = line.note.empty() ? copy_ : spec_.copy;
  if (lines_.size() < kTraceLinesMax || !line.note.empty()) lines_[line.number] = std::move(line);
  return summary_.total;
}

uint64_t Trial::add(TraceLine line) {
  const MutexLock lock(mutex_);
  ++summary_.requests;
  return add_locked(std::move(line));
}

void Trial::complete(TraceLine line) {
  const MutexLock lock(mutex_);
  if (line.writes && line.status != 0 && line.status < 400) ++writes_since_hold_;
  summary_.fired = summary_.fired || !line.note.empty();
  const auto found = lines_.find(line.number);
  if (found == lines_.end()) return;
  line.copy = found->second.copy;
  found->second = std::move(line);
}

void Trial::enter() {
  const MutexLock lock(mutex_);
  ++entered_;
}

void Trial::leave(bool was_held) {
  const MutexLock lock(mutex_);
  --entered_;
  if (was_held) hold_ = Hold::kNone;
  left_.notify_all();
}

faults::EventFaults Trial::faults_of_event(std::string_view target, std::string_view bucket,
                                           std::string_view key) {
  TraceLine line{.api = std::string(faults::kEventsApi), .operation = "Event"};
  line.resource.append(bucket).append("/").append(key);
  line.target = target;
  line.shape = key_shape(line.resource);
  if (!spec_.fault) line.fits = {FaultKind::kDuplicate, FaultKind::kReorder};
  faults::EventFaults drawn;
  const MutexLock lock(mutex_);
  if (spec_.fault && reaches_point(line)) {
    line.note = codec::json_name(*spec_.fault);
    if (spec_.fault == FaultKind::kDuplicate) {
      summary_.fired = drawn.twice = true;
    } else {
      drawn = {.held = faults::kOvertakeTimeout, .until_overtaken = true};
      chosen_ = target;
      fault_end_ = Deadline::after(drawn.held);
    }
  } else if (spec_.fault == FaultKind::kReorder && chosen_ == target &&
             !fault_end_.passed(std::chrono::steady_clock::now())) {
    summary_.fired = true;
  }
  (void)add_locked(std::move(line));
  return drawn;
}

TrialState Trial::state() const {
  const MutexLock lock(mutex_);
  return {hold_ == Hold::kHeld};
}

void Trial::change_copy(const CopyChange& change) {
  const MutexLock lock(mutex_);
  copy_ = change.copy;
  if (hold_ == Hold::kHeld && change.release) hold_ = after_hold();
}

bool Trial::set_paused(bool paused) {
  UniqueLock lock(mutex_);
  const bool before = std::exchange(paused_, paused);
  if (!paused) {
    // The events so far have been waited for, so nothing can overtake the last of a target.
    std::set<std::string_view> targets;
    for (auto at = lines_.rbegin(); at != lines_.rend(); ++at) {
      TraceLine& line = at->second;
      if (targets.insert(line.target).second) std::erase(line.fits, FaultKind::kReorder);
    }
    return before;
  }
  if (hold_ == Hold::kHeld) hold_ = after_hold();
  left_.wait_for(lock, kRunningWritesTimeout, [this]() REQUIRES(mutex_) { return entered_ == 0; });
  return before;
}

void Trial::drop_late_write() {
  if (!is_late()) return;
  UniqueLock lock(mutex_);
  if (hold_ == Hold::kHeld) hold_ = Hold::kDropped;
  left_.wait_for(lock, kRunningWritesTimeout,
                 [this]() REQUIRES(mutex_) { return hold_ == Hold::kNone; });
}

Trace Trial::trace() const {
  const MutexLock lock(mutex_);
  std::set<uint64_t> noted;
  for (const auto& [number, line] : lines_) {
    if (!line.note.empty()) noted.insert(number);
  }
  Trace out = summary_;
  for (const auto& [number, line] : lines_) {
    const auto near = noted.lower_bound(number - std::min(number, kLinesAfterFault));
    const bool is_near = near != noted.end() && *near <= number + kLinesBeforeFault;
    if (spec_.fault && !is_near && out.total > kWholeTraceLinesMax) continue;
    out.lines.push_back(line);
    if (spec_.fault) out.lines.back().shape.clear();
  }
  return out;
}

}  // namespace strata::fault_test
