// QueueTransaction: builds one commit to a stored queue, keeping its totals and floors consistent.
//
// Thread rule: one task.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "objstore/services/queues/message.h"
#include "objstore/services/queues/message_cipher.h"
#include "objstore/services/queues/rows.h"

namespace strata::queues {

// The counts of the messages that are due after `after_ms`. They are not stored.
struct HiddenCounts {
  uint64_t after_ms = 0;
  uint64_t in_flight = 0;
  uint64_t delayed = 0;
  uint64_t first_due_ms = UINT64_MAX;  // none of them is due earlier

  void add(uint64_t due_ms, bool received);
  void remove(uint64_t due_ms, bool received);
};

// What transactions have learned about a queue. It holds while the totals row is unchanged.
struct QueueState {
  std::optional<store::Row> row{};  // of the totals, read before any other row of the queue
  Totals totals{};                  // with the floors that scans have raised since
  std::optional<HiddenCounts> hidden{};
};

class QueueTransaction {
 public:
  // The store outlives this.
  QueueTransaction(store::Store& store, std::string queue_id, QueueState state, uint64_t now_ms);

  // For the next transaction, if this one is empty or committed.
  [[nodiscard]] QueueState state() const { return {row_, totals_, hidden_}; }
  [[nodiscard]] const Totals& totals() const noexcept { return totals_; }
  [[nodiscard]] bool sets_due_times() const noexcept { return !mutation_.puts.empty(); }
  [[nodiscard]] uint64_t now_ms() const noexcept { return now_ms_; }
  [[nodiscard]] bool is_empty() const noexcept {
    return !counted_anew_ && mutation_.puts.empty() && mutation_.deletes.empty();
  }

  // These read the state from before this transaction.
  [[nodiscard]] async::Task<Result<std::optional<store::Row>>> row(RowKind kind, std::string tail);
  [[nodiscard]] async::Task<Result<std::optional<MessageHead>>> head(std::string message_key);
  [[nodiscard]] async::Task<Result<Message>> message(std::string message_key,
                                                     const encryption::Vault* vault);
  // Rows of kDue or kHead from the floor to `end`, with their tails as keys. Raises the floor past
  // the deleted rows before the first.
  [[nodiscard]] async::Task<Result<std::vector<store::Row>>> oldest(RowKind kind, std::string end,
                                                                    size_t count);
  // Rows of kDue, kHead or kBody, whatever the totals say, with their tails as keys.
  [[nodiscard]] async::Task<Result<std::vector<store::Row>>> rows_from(RowKind kind,
                                                                       std::string from,
                                                                       size_t count);
  // Reads the due rows that have become visible since the last count; without one, the hidden ones.
  [[nodiscard]] async::Task<Result<HiddenCounts>> count_hidden();

  // value: the message's body row.
  void add(const Message& message, std::string value);
  // Adds a message under the key that it had before it was removed.
  void insert(const std::string& message_key, const MessageHead& head, std::string value);
  void update(const std::string& message_key, const MessageHead& before, const MessageHead& head);
  void remove(const std::string& message_key, const MessageHead& head);
  // Deletes the last row of a queue that has no messages.
  void close();

  // For a repair: these leave the counts to the caller.
  void put_head(const std::string& message_key, const MessageHead& head);  // and its due row
  void remove_row(RowKind kind, const std::string& tail);
  void set_totals(Totals totals);

  // Fails with kReasonRaced if a peer has changed the queue since its totals were read.
  [[nodiscard]] async::Task<Status> commit();

 private:
  [[nodiscard]] async::Task<Result<std::vector<store::Row>>> scan(RowKind kind, std::string from,
                                                                  std::string end, size_t count);

  store::Store& store_;
  const std::string queue_id_;
  const uint64_t now_ms_;
  std::optional<store::Row> row_;
  Totals totals_;
  std::optional<HiddenCounts> hidden_;
  bool closed_ = false;
  bool counted_anew_ = false;
  store::Mutation mutation_;
};

// The value of a row of kDue.
inline constexpr std::string_view kNeverReceived = "n";
inline constexpr std::string_view kWasReceived = "r";

// A queue's rows are inconsistent: a peer is changing them, or some are lost.
inline constexpr std::string_view kRowsDisagree = "rows_disagree";  // with kCorrupt
[[nodiscard]] Error rows_disagree();

}  // namespace strata::queues
