// The part of Trial that is about services and the messages of queues.
#include "common/gateway/fault_test/key_shape.h"
#include "common/gateway/fault_test/trial.h"

namespace strata::fault_test {
namespace {

// For a client that does not number its tries.
constexpr uint64_t kFailedPollsMax = 6;

}  // namespace

bool Trial::is_subject_at(int socket) {
  // Only the workload's processes have a $FAULT_COPY.
  return !spec_.of_service || !senders_.copy_at(socket);
}

void Trial::before_poll(const TraceLine& line, uint64_t attempt) {
  const uint64_t failed = spec_.of_service ? activity_.failures_of(line) : 0;
  if (failed >= (attempt == 1 ? 1 : kFailedPollsMax)) end_lasting_faults();
}

std::optional<uint64_t> Trial::add_message(const std::string& queue, std::string note) {
  activity_.note_delivery();
  TraceLine line{.api = "sqs",
                 .operation = "Message",
                 .resource = queue,
                 .target = "a consumer of " + queue,
                 .shape = key_shape(queue)};
  if (!spec_.fault) line.fits = {FaultKind::kDuplicate, FaultKind::kReorder};
  const MutexLock lock(mutex_);
  if (paused_) return std::nullopt;
  if (reaches_point(line)) {
    line.note = codec::json_name(*spec_.fault);
    return add_locked(std::move(line));
  }
  if (summary_.fired && lines_.size() < kTraceLinesMax) line.note = std::move(note);
  (void)add_locked(std::move(line));
  return std::nullopt;
}

void Trial::set_fired() {
  const MutexLock lock(mutex_);
  summary_.fired = true;
}

bool Trial::has_fired() const {
  const MutexLock lock(mutex_);
  return summary_.fired;
}

void Trial::note_held_messages() {
  const MutexLock lock(mutex_);
  summary_.holds_messages = true;
}

void Trial::end_lasting_faults() {
  activity_.forget_failures();
  const MutexLock lock(mutex_);
  for (Hit* const hit : {&first_, &second_}) hit->ended = hit->retries.has_value();
}

void Trial::note_restart() {
  activity_.note_restart();
  const MutexLock lock(mutex_);
  if (spec_.of_service && is_kill() && hold_ == Hold::kHeld) hold_ = Hold::kDropped;
}

}  // namespace strata::fault_test
