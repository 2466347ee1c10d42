// MessageStore: durable message queues, kept as rows in the store. Each SQS queue and each HTTP
// subscriber has a stored queue, created by its first message. Every change is one durable commit,
// and no message stays in memory. A queue that has lost rows is repaired on first use, or when a
// receive runs into the gap.
//
// Thread rule: any loop.
#pragma once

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
#include "objstore/services/queues/waiters.h"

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
  bool peek = false;          // leaves the messages visible, and counts no receive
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
  uint64_t next_due_in_ms = 0;  // no hidden message becomes visible sooner
};

class MessageStore {
 public:
  // The arguments outlive this. vault: null if nothing is encrypted.
  MessageStore(store::Store& store, const io::Clock& clock, QueueLimits limits = {},
               const encryption::Vault* vault = nullptr)
      : store_(store), clock_(clock), limits_(limits), vault_(vault) {}

  // Stores all of the messages or none. They and the key outlive the task. key: the master key;
  // null: they are stored in the clear.
  [[nodiscard]] async::Task<Status> send(std::string queue_id, std::span<const Message> messages,
                                         const encryption::Choice* key = nullptr);
  // Checks that the messages would fit within the queue's limits now.
  [[nodiscard]] async::Task<Status> check_capacity(std::string queue_id,
                                                   std::span<const Message> messages);
  // Returns the messages that have been visible longest. Stops early once they total 1 MiB.
  // Those that cannot be decrypted are kept, and hidden for a while; kUndecryptable if it finds no
  // others.
  [[nodiscard]] async::Task<Result<std::vector<Received>>> receive(std::string queue_id,
                                                                   ReceiveOptions how);
  // Missing messages are ignored.
  [[nodiscard]] async::Task<Status> remove(std::string queue_id,
                                           std::vector<std::string> message_keys);
  // Sets visibility timeouts, counted from now. Returns the keys of messages that are missing or
  // were never received.
  [[nodiscard]] async::Task<Result<std::vector<std::string>>> set_visibility(
      std::string queue_id, std::vector<VisibilityChange> changes);
  // Deletes the messages that are at least `age_ms` old. In moto mode, whose clock can go back, it
  // also makes those due that were sent later than now and without a delay.
  [[nodiscard]] async::Task<Status> expire(std::string queue_id, uint64_t age_ms);
  // Does one bounded step of deleting the queue. Returns whether it is gone.
  [[nodiscard]] async::Task<Result<bool>> discard_some(std::string queue_id);
  [[nodiscard]] async::Task<Result<MessageCounts>> count(std::string queue_id);
  // The next page of queue ids greater than `after`, in order; empty at the end.
  [[nodiscard]] async::Task<Result<std::vector<std::string>>> names(std::string after);

  // For fault tests.

  // A message's body as it is stored; empty if the message is gone.
  [[nodiscard]] async::Task<Result<std::string>> body_row(std::string queue_id,
                                                          std::string message_key);
  // Sets a message's head. If the message is gone, and `body` is not empty, it is stored again.
  [[nodiscard]] async::Task<Status> put_back(std::string queue_id, std::string message_key,
                                             MessageHead head, std::string body);
  // Makes up to 2,000 messages in flight visible, or delayed ones too. Returns their number.
  [[nodiscard]] async::Task<Result<size_t>> reveal(std::string queue_id, bool delayed_too);

  // A queue's first waiter is woken when this process adds a message or changes its due time.
  [[nodiscard]] Waiters& waiters() noexcept { return waiters_; }
  // When that waiter has to read the queue again, even if it is not woken.
  [[nodiscard]] async::Task<Result<Deadline>> next_check(std::string queue_id);
  // Drops the cached counts, after the rows were replaced.
  void forget_states();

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
  [[nodiscard]] async::Task<Result<QueueState>> read_state(std::string queue_id);
  void keep_state(const std::string& queue_id, QueueState state);
  [[nodiscard]] Status check_limits(const Totals& totals) const;
  [[nodiscard]] uint64_t now_ms() const;

  store::Store& store_;
  const io::Clock& clock_;
  const QueueLimits limits_;
  const encryption::Vault* const vault_;
  async::KeyMutex locks_;
  Waiters waiters_;
  Mutex states_mutex_;
  std::map<std::string, QueueState> states_ GUARDED_BY(states_mutex_);  // of queues with messages
  Mutex checked_mutex_;
  std::unordered_set<size_t> checked_ GUARDED_BY(checked_mutex_);  // hashes of names
};

}  // namespace strata::queues
