// MessageStore: durable message queues, kept as rows in the store. Each SQS queue and each HTTP
// subscriber has a stored queue, created by its first message. Every change is one durable commit,
// and no message stays in memory. A queue that has lost rows is repaired on first use, or when a
// receive runs into the gap.
//
// Thread rule: any loop.
#pragma once

#include <array>
#include <atomic>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <unordered_set>
#include <vector>

#include "common/base/mutex.h"
#include "common/runtime/async/key_mutex.h"
#include "common/runtime/io/clock.h"
#include "objstore/services/queues/queue_transaction.h"

namespace strata::queues {

struct QueueLimits {
  uint64_t messages = 2'000'000;
  uint64_t bytes = 4 * kGiB;
};
inline constexpr std::string_view kQueueFull = "mailbox_full";  // with kTooLarge

struct ReceiveOptions {
  size_t count = 1;
  uint64_t visibility_ms = 0;
  uint64_t receives_max = 0;  // after this many receives a message is `dead`; 0: no limit
};

struct Received {
  std::string message_key{};
  Message message{};
  MessageHead head{};
  bool dead = false;  // hidden for a while, for the caller to dead-letter and remove
};

struct VisibilityChange {
  std::string message_key{};
  uint64_t visibility_ms = 0;
};

struct MessageCounts {
  uint64_t visible = 0;
  uint64_t in_flight = 0;
  uint64_t delayed = 0;
};

class MessageStore {
 public:
  // Both outlive this.
  MessageStore(store::Store& store, const io::Clock& clock, QueueLimits limits = {})
      : store_(store), clock_(clock), limits_(limits) {}

  // Stores all of the messages or none. They outlive the task.
  [[nodiscard]] async::Task<Status> send(std::string queue_id, std::span<const Message> messages);
  // Checks that the messages would fit within the queue's limits now.
  [[nodiscard]] async::Task<Status> check_capacity(std::string queue_id,
                                                   std::span<const Message> messages);
  // Returns the messages that have been visible longest. Stops early once they total 1 MiB.
  [[nodiscard]] async::Task<Result<std::vector<Received>>> receive(std::string queue_id,
                                                                   ReceiveOptions how);
  // Missing messages are ignored.
  [[nodiscard]] async::Task<Status> remove(std::string queue_id,
                                           std::vector<std::string> message_keys);
  // Sets visibility timeouts, counted from now. Returns the keys of messages that are not in
  // flight, which stay unchanged.
  [[nodiscard]] async::Task<Result<std::vector<std::string>>> set_visibility(
      std::string queue_id, std::vector<VisibilityChange> changes);
  // Deletes the messages that are at least `age_ms` old.
  [[nodiscard]] async::Task<Status> expire(std::string queue_id, uint64_t age_ms);
  // Does one bounded step of deleting the queue. Returns whether it is gone.
  [[nodiscard]] async::Task<Result<bool>> discard_some(std::string queue_id);
  [[nodiscard]] async::Task<Result<MessageCounts>> count(std::string queue_id);
  // The next page of queue ids greater than `after`, in order; empty at the end.
  [[nodiscard]] async::Task<Result<std::vector<std::string>>> names(std::string after);
  [[nodiscard]] async::Task<Status> wipe();

  // A counter that changes when this process may have made a message in the queue receivable.
  [[nodiscard]] std::atomic<uint64_t>& arrivals(const std::string& queue_id) {
    return arrivals_.at(std::hash<std::string>{}(queue_id) % arrivals_.size());
  }

 private:
  using Step = std::function<async::Task<Status>(QueueTransaction&)>;
  // Runs the step and commits, after a repair if one is needed. Both outlive the task.
  [[nodiscard]] async::Task<Status> change(const std::string& queue_id, const Step& step);
  // These need the queue's lock. The first retries after losing a race with a peer.
  [[nodiscard]] async::Task<Status> change_with_retries(const std::string& queue_id,
                                                        const Step& step);
  [[nodiscard]] async::Task<Status> change_once(const std::string& queue_id, const Step& step);
  [[nodiscard]] async::Task<Status> check_at_first_use(const std::string& queue_id);
  [[nodiscard]] async::Task<Status> repair(const std::string& queue_id);
  [[nodiscard]] async::Task<Result<Totals>> totals_of(std::string queue_id);
  [[nodiscard]] Status check_limits(const Totals& totals) const;
  [[nodiscard]] uint64_t now_ms() const;

  // Floors that scans have raised without a commit. Valid while the totals row is unchanged.
  struct Raised {
    store::Row row;
    Totals totals;
  };
  [[nodiscard]] Result<Totals> take_totals(const std::string& queue_id,
                                           const std::optional<store::Row>& row);
  void keep_floors(const std::string& queue_id, const store::Row& row, const Totals& totals);

  store::Store& store_;
  const io::Clock& clock_;
  const QueueLimits limits_;
  async::KeyMutex locks_;
  std::array<std::atomic<uint64_t>, 1024> arrivals_{};
  Mutex raised_mutex_;
  std::map<std::string, Raised> raised_ GUARDED_BY(raised_mutex_);
  Mutex checked_mutex_;
  std::unordered_set<size_t> checked_ GUARDED_BY(checked_mutex_);  // hashes of names
};

}  // namespace strata::queues
