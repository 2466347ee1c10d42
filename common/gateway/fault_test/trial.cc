// Counts requests up to the point, and decides when held ones go on.
#include "common/gateway/fault_test/trial.h"

#include <set>
#include <utility>

#include "common/gateway/fault_test/key_shape.h"

namespace strata::fault_test {
namespace {

constexpr uint64_t kSequelPerOperationMax = 8;
constexpr size_t kDeletedKeysMax = 100'000;
constexpr std::chrono::seconds kRunningWritesTimeout{10};
constexpr uint64_t kWholeTraceLinesMax = 40;
constexpr uint64_t kLinesBeforeFault = 6;
constexpr uint64_t kLinesAfterFault = 12;

uint64_t whole_ms(Duration length) {
  return static_cast<uint64_t>(length / std::chrono::milliseconds(1));
}

// Whether the client tries again with a new key, upload id or range, and this is such a try.
bool is_renamed_retry(const TraceLine& line, const TrialSpec& spec) {
  if (!spec.then || spec.then->at_retry) return false;
  const Point& second = spec.then->point;
  return second.pattern == spec.point.pattern && is_in_series(line, second) &&
         is_in_series(line, spec.point);
}

}  // namespace

uint64_t Trial::sender_at(int socket) {
  uint64_t by_time = 0;
  {
    const MutexLock lock(mutex_);
    if (!copies_overlap_ || paused_) return copy_;
    by_time = copy_;
  }
  return senders_.copy_at(socket).value_or(by_time);
}

Trial::Turn Trial::admit(bool writes) {
  if (!is_late()) return Turn::kGo;
  const MutexLock lock(mutex_);
  // A workload that checks its own result must see the late write.
  const bool may_be_check =
      !writes && entered_ == 1 && summary_.late.later_writes >= spec_.later_writes;
  const bool is_due = spec_.fault == FaultKind::kSlowWrite ? writes : may_be_check;
  if (hold_ == Hold::kHeld && is_due) hold_ = Hold::kReleased;
  return hold_ == Hold::kReleased ? Turn::kWait : Turn::kGo;
}

bool Trial::reaches_point(const TraceLine& line) {
  return spec_.fault && copy_ == spec_.copy && is_in_series(line, spec_.point) &&
         ++matched_ == spec_.point.occurrence;
}

bool Trial::reaches_second_point(const TraceLine& line, bool is_retry) {
  if (!spec_.then || first_.identity.empty()) return false;
  if (spec_.then->at_retry) return is_retry;
  const Point& point = spec_.then->point;
  return is_in_series(line, point) && ++matched_second_ == point.occurrence;
}

void Trial::begin_hit(Hit& hit, FaultKind kind, const std::string& identity) const {
  hit.identity = identity;
  if (hits_retries(kind)) hit.retries.emplace(kind, spec_, std::chrono::steady_clock::now());
}

Trial::Choice Trial::choose(const TraceLine& line, const std::string& identity, uint64_t attempt) {
  const auto fails_again = [&](Hit& hit, bool under_any_name) {
    return hit.retries && !hit.ended && (under_any_name || hit.identity == identity) &&
           hit.retries->fails_again(std::chrono::steady_clock::now(), attempt);
  };
  const MutexLock lock(mutex_);
  if (paused_) return Choice::kIgnore;
  if (line.copy != spec_.copy) return Choice::kRecord;
  if (fails_again(first_, false)) return Choice::kFault;
  if (fails_again(second_, is_renamed_retry(line, spec_))) return Choice::kSecondFault;
  ++summary_.operations[operation_key(line)];
  if (reaches_point(line)) {
    begin_hit(first_, *spec_.fault, identity);
    return Choice::kFault;
  }
  const bool is_retry = identity == first_.identity && !std::exchange(summary_.retried, true);
  if (reaches_second_point(line, is_retry)) {
    begin_hit(second_, spec_.then->kind, identity);
    return Choice::kSecondFault;
  }
  return is_retry ? Choice::kRetry : Choice::kRecord;
}

void Trial::hold() {
  const MutexLock lock(mutex_);
  summary_.fired = true;
  // The workload may have ended since the request was chosen.
  hold_ = paused_ ? after_hold() : Hold::kHeld;
}

Trial::Turn Trial::held_turn() const {
  const MutexLock lock(mutex_);
  if (hold_ == Hold::kHeld) return Turn::kWait;
  return hold_ == Hold::kReleased ? Turn::kGo : Turn::kDrop;
}

uint64_t Trial::add_locked(TraceLine line) {
  line.number = ++summary_.total;
  if (!line.target.empty()) line.copy = line.note.empty() ? copy_ : spec_.copy;
  if (lines_.size() < kTraceLinesMax || !line.note.empty()) lines_[line.number] = std::move(line);
  return summary_.total;
}

void Trial::add_to_sequel(const TraceLine& line, uint64_t number) {
  if (first_.identity.empty() || line.copy != spec_.copy || !line.note.empty()) return;
  if (++since_fault_[operation_key(line)] <= kSequelPerOperationMax || line.retry) {
    sequel_.insert(number);
  }
}

uint64_t Trial::add(TraceLine line) {
  const MutexLock lock(mutex_);
  ++summary_.requests;
  add_to_sequel(line, summary_.total + 1);
  return add_locked(std::move(line));
}

void Trial::begin_stall() {
  const MutexLock lock(mutex_);
  summary_.fired = true;
  silent_since_ = std::chrono::steady_clock::now();
}

void Trial::end_stall() {
  const MutexLock lock(mutex_);
  stalled_ = std::chrono::steady_clock::now() - *std::exchange(silent_since_, std::nullopt);
}

bool Trial::is_paused() const {
  const MutexLock lock(mutex_);
  return paused_;
}

void Trial::note_change(const TraceLine& line, const std::string& resource, bool deleted) {
  if (spec_.fault != FaultKind::kLateWrite) return;
  const MutexLock lock(mutex_);
  if (!line.note.empty()) {
    summary_.late.undid_delete = !deleted && deleted_.contains(resource);
  } else if (!deleted) {
    deleted_.erase(resource);
  } else if (hold_ == Hold::kHeld && deleted_.size() < kDeletedKeysMax) {
    deleted_.insert(resource);
  }
}

void Trial::complete(TraceLine line) {
  const MutexLock lock(mutex_);
  if (!line.note.empty()) {
    (line.second ? summary_.second_fired : summary_.fired) = true;
  } else if (is_late() && summary_.fired && line.writes && line.status != 0 && line.status < 400) {
    ++summary_.late.later_writes;
    if (hold_ == Hold::kNone) summary_.late.was_early = true;
  }
  const auto found = lines_.find(line.number);
  if (found == lines_.end()) return;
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

ExtraTime Trial::time_is_up() {
  const MutexLock lock(mutex_);
  if (silent_since_) {
    summary_.silent_ms = whole_ms(std::chrono::steady_clock::now() - *silent_since_);
  }
  Duration extra = stalled_;
  if (first_.retries) extra += first_.retries->back_off();
  if (second_.retries) extra += second_.retries->back_off();
  return {whole_ms(extra)};
}

void Trial::change_copy(const CopyChange& change) {
  const MutexLock lock(mutex_);
  copy_ = change.copy;
  if (hold_ == Hold::kHeld && spec_.interleaves()) copies_overlap_ = true;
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
  if (first_.retries) out.failed_tries = first_.retries->failures();
  const std::optional<FailingRetries>& last = spec_.then ? second_.retries : first_.retries;
  out.outlasted = last && last->was_outlasted();
  for (const auto& [number, line] : lines_) {
    if (sequel_.contains(number)) out.sequel.push_back(line);
    const auto near = noted.lower_bound(number - std::min(number, kLinesAfterFault));
    const bool is_near = near != noted.end() && *near <= number + kLinesBeforeFault;
    if (spec_.fault && !is_near && out.total > kWholeTraceLinesMax) continue;
    out.lines.push_back(line);
    if (!spec_.fault) continue;
    out.lines.back().shape.clear();
    out.lines.back().fits.clear();
  }
  return out;
}

}  // namespace strata::fault_test
