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

#include "common/async/key_mutex.h"
#include "common/base/mutex.h"
#include "common/io/clock.h"
#include "objstore/queues/mailbox_change.h"

namespace strata::queues {

struct MailboxLimits {
  uint64_t messages = 2'000'000;
  uint64_t bytes = 4 * kGiB;
};
inline constexpr std::string_view kMailboxFull = "mailbox_full";  // with kTooLarge

struct Receiving {
  size_t count = 1;
  uint64_t hide_ms = 0;
  uint64_t receives_max = 0;  // after this many receives a message is `dead`; 0: no limit
};

struct Received {
  std::string place{};
  Message message{};
  MessageHead head{};
  bool dead = false;  // hidden for a while, for the caller to put elsewhere and remove
};

struct Hiding {
  std::string place{};
  uint64_t hide_ms = 0;
};

struct MessageCounts {
  uint64_t visible = 0;
  uint64_t in_flight = 0;
  uint64_t delayed = 0;
};

class Mailboxes {
 public:
  // Both outlive this.
  Mailboxes(replica::Store& store, const io::Clock& clock, MailboxLimits limits = {})
      : store_(store), clock_(clock), limits_(limits) {}

  // Stores all of the messages or none. They outlive the task.
  [[nodiscard]] async::Task<Status> send(std::string mailbox, std::span<const Message> messages);
  // Checks that the messages would fit within the queue's limits now.
  [[nodiscard]] async::Task<Status> check_room(std::string mailbox,
                                               std::span<const Message> messages);
  // Returns the messages that have been visible longest. Stops early once they total 1 MiB.
  [[nodiscard]] async::Task<Result<std::vector<Received>>> receive(std::string mailbox,
                                                                   Receiving how);
  // Missing messages are ignored.
  [[nodiscard]] async::Task<Status> remove(std::string mailbox, std::vector<std::string> places);
  // Sets visibility timeouts, counted from now. Returns the keys of messages that are not in
  // flight, which stay unchanged.
  [[nodiscard]] async::Task<Result<std::vector<std::string>>> hide(std::string mailbox,
                                                                   std::vector<Hiding> hidings);
  // Deletes the messages that are at least `age_ms` old.
  [[nodiscard]] async::Task<Status> expire(std::string mailbox, uint64_t age_ms);
  // Does one bounded step of deleting the queue. Returns whether it is gone.
  [[nodiscard]] async::Task<Result<bool>> discard_some(std::string mailbox);
  [[nodiscard]] async::Task<Result<MessageCounts>> count(std::string mailbox);
  // The next page of queue ids greater than `after`, in order; empty at the end.
  [[nodiscard]] async::Task<Result<std::vector<std::string>>> names(std::string after);
  [[nodiscard]] async::Task<Status> wipe();

  // A counter that changes when this process may have made a message in the queue receivable.
  [[nodiscard]] std::atomic<uint64_t>& arrivals(const std::string& mailbox) {
    return arrivals_.at(std::hash<std::string>{}(mailbox) % arrivals_.size());
  }

 private:
  using Step = std::function<async::Task<Status>(MailboxChange&)>;
  // Runs the step and commits, after a repair if one is needed. Both outlive the task.
  [[nodiscard]] async::Task<Status> change(const std::string& mailbox, const Step& step);
  // These need the queue's lock. The first retries after losing a race with a peer.
  [[nodiscard]] async::Task<Status> change_in_turn(const std::string& mailbox, const Step& step);
  [[nodiscard]] async::Task<Status> change_once(const std::string& mailbox, const Step& step);
  [[nodiscard]] async::Task<Status> check_at_first_use(const std::string& mailbox);
  [[nodiscard]] async::Task<Status> repair(const std::string& mailbox);
  [[nodiscard]] async::Task<Result<Totals>> totals_of(std::string mailbox);
  [[nodiscard]] Status check_limits(const Totals& totals) const;
  [[nodiscard]] uint64_t now_ms() const;

  // Floors that scans have raised without a commit. They hold while the row is the same.
  struct Raised {
    replica::Row row;
    Totals totals;
  };
  [[nodiscard]] Result<Totals> take_totals(const std::string& mailbox,
                                           const std::optional<replica::Row>& row);
  void keep_floors(const std::string& mailbox, const replica::Row& row, const Totals& totals);

  replica::Store& store_;
  const io::Clock& clock_;
  const MailboxLimits limits_;
  async::KeyMutex locks_;
  std::array<std::atomic<uint64_t>, 1024> arrivals_{};
  Mutex raised_mutex_;
  std::map<std::string, Raised> raised_ GUARDED_BY(raised_mutex_);
  Mutex checked_mutex_;
  std::unordered_set<size_t> checked_ GUARDED_BY(checked_mutex_);  // hashes of names
};

}  // namespace strata::queues
