// Tells a fault test's job what is left in the queues that are polled, and ends waits for it.
#include "common/gateway/fault_test/trial.h"
#include "objstore/api/sqs_sns/trial_queues.h"

namespace strata::queues {

// A poll that has failed has left only its queue's name.
async::Task<Result<std::vector<std::string>>> TrialQueues::polled_queue_ids(
    std::shared_ptr<fault_test::Trial> trial) {
  constexpr size_t kPageQueues = 500;
  const std::set<std::string> names = trial->activity().polled_queues();
  const std::string prefix = "arn:aws:sqs:";
  std::vector<std::string> ids;
  std::string after;
  for (bool more = !names.empty(); more;) {
    CO_TRY_ASSIGN(const auto page, co_await deps_.catalog.list(prefix, after, kPageQueues));
    for (const Resource& queue : page) {
      if (names.contains(queue.arn.substr(queue.arn.rfind(':') + 1))) ids.push_back(queue.queue_id);
      after = queue.arn;
    }
    more = page.size() == kPageQueues;
  }
  co_return std::move(ids);
}

async::Task<Result<fault_test::ActivityState>> TrialQueues::activity() {
  CO_TRY_ASSIGN(const auto trial, injector_.running());
  fault_test::ActivityState state;
  if (trial->spec().of_service) {
    // Work moves from events to queues to requests, so none is missed in this order.
    const bool has_events = delivers_events_();
    CO_TRY_ASSIGN(const auto ids, co_await polled_queue_ids(trial));
    const async::KeyMutex::Guard guard = co_await turns_.lock("");
    const bool owes_duplicate = chosen_ && chosen_->trial.lock() == trial &&
                                !chosen_->body_row.empty() && !trial->is_paused();
    fault_test::Backlog backlog;
    for (const std::string& id : ids) {
      CO_TRY_ASSIGN(const MessageCounts counts, co_await deps_.message_store.count(id));
      backlog.visible += counts.visible + (owes_duplicate && chosen_->queue_id == id ? 1 : 0);
      backlog.in_flight += counts.in_flight;
      backlog.delayed += counts.delayed;
    }
    state = trial->activity().state();
    state.backlog = backlog;
    state.running = state.running || has_events;
    const std::optional<fault_test::FaultKind> fault = trial->spec().fault;
    state.awaits_kill = fault && fault_test::kills(*fault) && trial->state().holding;
  }
  state.faulted = trial->has_fired();
  co_return state;
}

async::Task<Result<gateway::Empty>> TrialQueues::skip_wait(fault_test::SkipRequest request) {
  CO_TRY_ASSIGN(const auto trial, injector_.running());
  if (request.what == fault_test::Skip::kLongPolls) {
    deps_.message_store.waiters().wake_all(true);
    co_return gateway::Empty();
  }
  trial->end_lasting_faults();
  if (request.restarts) trial->note_restart();
  CO_TRY_ASSIGN(const auto ids, co_await polled_queue_ids(trial));
  for (const std::string& id : ids) {
    CO_TRY(co_await deps_.message_store.reveal(id, request.what == fault_test::Skip::kDelays));
  }
  co_return gateway::Empty();
}

void TrialQueues::add_routes(gateway::Router& router, std::function<bool()> delivers_events) {
  delivers_events_ = std::move(delivers_events);
  router.add_waiting(fault_test::kGetActivity, [this](gateway::Empty) { return activity(); });
  router.add_waiting(fault_test::kSkipWait, std::bind_front(&TrialQueues::skip_wait, this));
}

}  // namespace strata::queues
