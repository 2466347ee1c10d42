// Sorts requests into steps, polls and repeated reads.
#include "common/gateway/fault_test/activity.h"

namespace strata::fault_test {
namespace {

constexpr size_t kActivityNamesMax = 1000;

std::string activity_name(const TraceLine& line) {
  return line.operation + " " + line.resource;
}

}  // namespace

void Activity::add_step() {
  ++state_.steps;
  ++state_.requests;
  state_.idle_requests = 0;
  state_.is_polling = false;
}

void Activity::begin(Key key, const TraceLine& line, std::optional<FaultKind> fault) {
  const std::string name = activity_name(line);
  const bool polls = is_poll(line);
  Running request{.fails = fault && fault != FaultKind::kInterleave &&
                           traits_of(*fault).excuse != Excuse::kNone};
  const MutexLock lock(mutex_);
  if (request.fails) {
    ++state_.failures;
    failed_ = name;
  } else if (name == failed_) {
    state_.failures = 0;
  }
  if (fault || (!polls && (line.writes || !reads_.contains(name)))) {
    add_step();
    // Nobody waits for a late write, and a poll with a fault may still wait for a message.
    request.is_work = !fault || (polls ? stalls(*fault) : !lands_late(*fault));
    if (fault || line.writes || reads_.size() == kActivityNamesMax) {
      reads_.clear();
    } else {
      reads_.insert(name);
    }
  } else {
    ++state_.idle_requests;
    if (!polls) ++state_.requests;
  }
  if (polls) {
    state_.has_polled = true;
    state_.is_polling = !fault;
    if (polled_.size() < kActivityNamesMax) polled_.insert(line.resource);
  }
  running_[key] = request;
}

void Activity::end(Key key) {
  const MutexLock lock(mutex_);
  running_.erase(key);
}

std::optional<Activity::Running> Activity::find(Key key) const {
  const MutexLock lock(mutex_);
  const auto found = running_.find(key);
  if (found == running_.end()) return std::nullopt;
  return found->second;
}

void Activity::set_waits_idly(Key key, bool waits) {
  const MutexLock lock(mutex_);
  running_.at(key).waits_idly = waits;
}

void Activity::note_delivery() {
  const MutexLock lock(mutex_);
  add_step();
  reads_.clear();
}

bool Activity::has_failed() const {
  const MutexLock lock(mutex_);
  return !failed_.empty();
}

uint64_t Activity::failures_of(const TraceLine& line) const {
  const MutexLock lock(mutex_);
  return failed_ == activity_name(line) ? state_.failures : 0;
}

void Activity::forget_failures() {
  const MutexLock lock(mutex_);
  state_.failures = 0;
  failed_.clear();
}

void Activity::note_restart() {
  const MutexLock lock(mutex_);
  add_step();
  reads_.clear();
  state_.has_polled = false;
}

ActivityState Activity::state() const {
  const MutexLock lock(mutex_);
  ActivityState out = state_;
  for (const auto& [key, request] : running_) {
    out.running = out.running || request.is_work;
    out.is_polling = out.is_polling || request.waits_idly;
  }
  return out;
}

std::set<std::string> Activity::polled_queues() const {
  const MutexLock lock(mutex_);
  return polled_;
}

}  // namespace strata::fault_test
