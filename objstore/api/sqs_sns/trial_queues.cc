// Takes the messages for one ReceiveMessage of a trial, and gives one of them the trial's fault.
#include "objstore/api/sqs_sns/trial_queues.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/gateway/fault_test/trial.h"

namespace strata::queues {
namespace {

// How long a late message waits for one that overtakes it.
constexpr std::chrono::milliseconds kLateMessageWait{2000};

}  // namespace

// One look into a queue. It runs under turns_.
class TrialQueues::Delivery {
 public:
  Delivery(TrialQueues& owner, std::shared_ptr<fault_test::Trial> trial, const Call& call,
           std::string queue_id, ReceiveOptions how, Deadline wait_end)
      : store_(owner.deps_.message_store),
        chosen_(owner.chosen_),
        trial_(std::move(trial)),
        call_(call),
        queue_id_(std::move(queue_id)),
        how_(how),
        wait_left_(wait_end.when() - std::chrono::steady_clock::now()),
        duplicates_(trial_->spec().fault == fault_test::FaultKind::kDuplicate) {}

  async::Task<Result<std::vector<Received>>> run() {
    if (chosen_ && chosen_->trial.lock() != trial_) chosen_.reset();
    // So the duplicate follows the next message, or comes when there is none.
    const bool owes_duplicate = duplicates_ && has_chosen() && !trial_->is_paused();
    if (owes_duplicate && chosen_->overtaken) CO_TRY(co_await add_duplicate());
    CO_TRY(co_await take(how_.count - taken_.size()));
    if (owes_duplicate && taken_.empty()) CO_TRY(co_await add_duplicate());
    if (taken_.empty()) CO_TRY(co_await take_abandoned());
    if (chosen_at_ && duplicates_) {
      CO_TRY_ASSIGN(std::string row,
                    co_await store_.body_row(queue_id_, chosen_->received.message_key));
      chosen_->body_row = std::move(row);
    } else if (chosen_at_) {
      CO_TRY(co_await pass_over(*chosen_at_));
    }
    if (!duplicates_ && has_chosen() && chosen_->overtaken) {
      CO_TRY(co_await give_back(number_in(chosen_->received.message_key)));
    }
    trial_->activity().set_waits_idly(call_.summary, taken_.empty() && wait_left_ > Duration());
    co_return std::move(taken_);
  }

 private:
  [[nodiscard]] bool has_chosen() const { return chosen_ && chosen_->queue_id == queue_id_; }

  [[nodiscard]] uint64_t now_ms() const {
    return static_cast<uint64_t>(call_.deps.clock.wall_now().time_since_epoch().count());
  }

  async::Task<Status> take(size_t count) {
    if (count == 0) co_return Status();
    ReceiveOptions some = how_;
    some.count = count;
    CO_TRY_ASSIGN(std::vector<Received> found, co_await store_.receive(queue_id_, some));
    for (Received& one : found) add(std::move(one));
    co_return Status();
  }

  void add(Received one) {
    const bool is_chosen = has_chosen() && chosen_->received.message_key == one.message_key;
    if (!one.dead) record(one, is_chosen);
    if (is_chosen) chosen_.reset();
    taken_.push_back(std::move(one));
  }

  void record(const Received& one, bool is_chosen) {
    std::string note;
    if (is_chosen) {
      note = fmt::format("message {} comes {}", chosen_->line, duplicates_ ? "again" : "now");
    } else if (one.head.receives > 1) {
      note = "not deleted, so it comes again";
      // On a cloud a visibility timeout has passed, which outlasts a short outage.
      trial_->end_lasting_faults();
    }
    if (has_chosen() && !trial_->is_paused()) {
      chosen_->overtaken = true;
      if (duplicates_ == is_chosen) trial_->set_fired();
    }
    if (const auto line = trial_->add_message(call_.arn.name, std::move(note))) {
      chosen_ = Chosen{trial_, queue_id_, one, *line};
      chosen_at_ = taken_.size();
    }
  }

  // It is stored only now, so none is left over if the consumer does not ask again.
  async::Task<Status> add_duplicate() {
    Received again = chosen_->received;
    ++again.head.receives;
    again.head.due_ms = now_ms() + how_.visibility_ms;
    CO_TRY(co_await store_.put_back(queue_id_, again.message_key, again.head, chosen_->body_row));
    add(std::move(again));
    co_return Status();
  }

  // Undoes the receive of the chosen message.
  async::Task<Status> give_back(uint64_t due_ms) {
    MessageHead head = chosen_->received.head;
    --head.receives;
    head.due_ms = due_ms;
    return store_.put_back(queue_id_, chosen_->received.message_key, head, "");
  }

  // A consumer may take an empty or short response for the queue's end, so only a service gets one.
  [[nodiscard]] Duration time_to_wait() const {
    if (trial_->spec().of_service) return kLateMessageWait;
    if (!taken_.empty()) return {};
    return std::clamp<Duration>(wait_left_ / 2, {}, kLateMessageWait);
  }

  async::Task<Status> pass_over(size_t index) {
    Received late = std::move(taken_[index]);
    taken_.erase(taken_.begin() + static_cast<ptrdiff_t>(index));
    if (chosen_->overtaken) {
      add(std::move(late));
      co_return Status();
    }
    CO_TRY(co_await take(1));
    if (!has_chosen() || chosen_->overtaken) co_return Status();
    const auto wait_ms = static_cast<uint64_t>(time_to_wait() / std::chrono::milliseconds(1));
    if (wait_ms == 0) {
      add(std::move(late));
    } else {
      CO_TRY(co_await give_back(now_ms() + wait_ms));
    }
    co_return Status();
  }

  // The queue has no visible message. If the consumer holds none at such a time without a fault,
  // it has given up on those that are in flight now.
  async::Task<Status> take_abandoned() {
    if (trial_->is_paused()) co_return Status();
    if (!trial_->spec().fault) {
      CO_TRY_ASSIGN(const MessageCounts counts, co_await store_.count(queue_id_));
      if (counts.in_flight > 0) trial_->note_held_messages();
    } else if (!trial_->spec().holds_messages && trial_->activity().has_failed()) {
      CO_TRY_ASSIGN(const size_t revealed, co_await store_.reveal(queue_id_, false));
      CO_TRY(co_await take(std::min(revealed, how_.count)));
    }
    co_return Status();
  }

  MessageStore& store_;
  std::optional<Chosen>& chosen_;
  std::shared_ptr<fault_test::Trial> trial_;
  const Call& call_;
  std::string queue_id_;
  const ReceiveOptions how_;
  const Duration wait_left_;
  const bool duplicates_;  // else a chosen message is late
  std::vector<Received> taken_;
  std::optional<size_t> chosen_at_;  // in taken_, if this delivery has chosen it
};

async::Task<Result<std::vector<Received>>> TrialQueues::receive(const Call& call,
                                                                std::string queue_id,
                                                                ReceiveOptions how,
                                                                Deadline wait_end) {
  std::shared_ptr<fault_test::Trial> trial = injector_.current();
  const auto request = trial ? trial->activity().find(call.summary) : std::nullopt;
  if (request && !request->fails) {
    return receive_in_trial({*this, std::move(trial), call, std::move(queue_id), how, wait_end});
  }
  if (request) {
    // The client will not get these messages, and its retry need not wait for them.
    how.visibility_ms = 0;
    trial->activity().set_waits_idly(call.summary, true);
  }
  return deps_.message_store.receive(std::move(queue_id), how);
}

async::Task<Result<std::vector<Received>>> TrialQueues::receive_in_trial(Delivery delivery) {
  const async::KeyMutex::Guard guard = co_await turns_.lock("");
  Result<std::vector<Received>> taken = co_await delivery.run();
  co_return std::move(taken);
}

}  // namespace strata::queues
