// Reads a queue's rows and assembles the mutation of a QueueTransaction.
#include "objstore/services/queues/queue_transaction.h"

#include <algorithm>
#include <utility>

namespace strata::queues {

Error rows_disagree() {
  return {Code::kCorrupt, kRowsDisagree, "a row of a message is missing"};
}

void HiddenCounts::add(uint64_t due_ms, bool received) {
  if (due_ms <= after_ms) return;
  ++(received ? in_flight : delayed);
  first_due_ms = std::min(first_due_ms, due_ms);
}

void HiddenCounts::remove(uint64_t due_ms, bool received) {
  uint64_t& count = received ? in_flight : delayed;
  if (due_ms > after_ms && count > 0) --count;
  if (in_flight + delayed == 0) first_due_ms = UINT64_MAX;
}

QueueTransaction::QueueTransaction(store::Store& store, std::string queue_id, QueueState state,
                                   uint64_t now_ms)
    : store_(store),
      queue_id_(std::move(queue_id)),
      now_ms_(now_ms),
      row_(std::move(state.row)),
      totals_(std::move(state.totals)),
      hidden_(state.hidden) {
  mutation_.placement = placement_of(queue_id_);
  mutation_.seen.push_back({row_name(RowKind::kTotals, queue_id_), row_});
  if (hidden_ && now_ms_ < hidden_->after_ms) hidden_.reset();  // the clock was set back
  if (totals_.messages == 0) hidden_ = HiddenCounts();
  if (hidden_ && now_ms_ < hidden_->first_due_ms) hidden_->after_ms = now_ms_;
}

async::Task<Result<std::optional<store::Row>>> QueueTransaction::row(RowKind kind,
                                                                     std::string tail) {
  return store_.get(mutation_.placement, row_name(kind, queue_id_, tail));
}

async::Task<Result<std::optional<MessageHead>>> QueueTransaction::head(std::string message_key) {
  CO_TRY_ASSIGN(const auto stored, co_await row(RowKind::kHead, std::move(message_key)));
  if (!stored) co_return std::optional<MessageHead>();
  CO_TRY_ASSIGN(const MessageHead found, decode_head(stored->value));
  co_return std::optional(found);
}

async::Task<Result<Message>> QueueTransaction::message(std::string message_key,
                                                       const encryption::Vault* vault) {
  CO_TRY_ASSIGN(const auto stored, co_await row(RowKind::kBody, message_key));
  if (!stored) co_return rows_disagree();
  CO_TRY_ASSIGN(Message found, co_await open_message(vault, queue_id_, stored->value));
  found.sent_ms = number_in(message_key);
  co_return std::move(found);
}

async::Task<Result<std::vector<store::Row>>> QueueTransaction::oldest(RowKind kind, std::string end,
                                                                      size_t count) {
  std::string& floor = kind == RowKind::kDue ? totals_.due_floor : totals_.head_floor;
  if (totals_.messages == 0 || floor >= end) co_return std::vector<store::Row>();
  CO_TRY_ASSIGN(std::vector<store::Row> rows, co_await scan(kind, floor, end, count));
  floor = rows.empty() ? end : rows.front().key;
  co_return std::move(rows);
}

async::Task<Result<std::vector<store::Row>>> QueueTransaction::rows_from(RowKind kind,
                                                                         std::string from,
                                                                         size_t count) {
  return scan(kind, std::move(from), "\xff", count);
}

async::Task<Result<std::vector<store::Row>>> QueueTransaction::scan(RowKind kind, std::string from,
                                                                    std::string end, size_t count) {
  if (from >= end) co_return std::vector<store::Row>();
  const std::string start = row_name(kind, queue_id_);
  store::ScanRequest request{start + from, start + end, count, mutation_.placement};
  CO_TRY_ASSIGN(std::vector<store::Row> rows, co_await store_.scan(std::move(request)));
  const size_t tail_bytes = kMessageKeyBytes + (kind == RowKind::kDue ? sizeof(uint64_t) : 0);
  for (store::Row& one : rows) {
    one.key.erase(0, start.size());
    if (one.key.size() != tail_bytes) co_return Error(Code::kCorrupt, "a message has a bad name");
  }
  co_return std::move(rows);
}

async::Task<Result<HiddenCounts>> QueueTransaction::count_hidden() {
  constexpr size_t kPageRows = 2000;
  const bool anew = !hidden_;
  HiddenCounts counts = hidden_.value_or(HiddenCounts{.after_ms = now_ms_});
  const std::string future = sortable(now_ms_ + 1);
  const std::string end = anew ? "\xff" : future;
  std::string from = std::max(totals_.due_floor, anew ? future : sortable(counts.first_due_ms));
  const auto apply = anew ? &HiddenCounts::add : &HiddenCounts::remove;
  while (true) {
    CO_TRY_ASSIGN(const auto rows, co_await scan(RowKind::kDue, from, end, kPageRows));
    for (const store::Row& one : rows)
      (counts.*apply)(number_in(one.key), one.value == kWasReceived);
    if (rows.size() < kPageRows) break;
    from = rows.back().key + '\0';
  }
  if (counts.first_due_ms <= now_ms_) {
    CO_TRY_ASSIGN(const auto next, co_await rows_from(RowKind::kDue, future, 1));
    counts.first_due_ms = next.empty() ? UINT64_MAX : number_in(next.front().key);
  }
  counts.after_ms = now_ms_;
  hidden_ = counts;
  co_return counts;
}

void QueueTransaction::put_head(const std::string& message_key, const MessageHead& head) {
  const std::string due = sortable(head.due_ms) + message_key;
  mutation_.puts.push_back({row_name(RowKind::kHead, queue_id_, message_key), encode(head)});
  mutation_.puts.push_back({row_name(RowKind::kDue, queue_id_, due),
                            std::string(head.receives == 0 ? kNeverReceived : kWasReceived)});
  totals_.due_floor = std::min(totals_.due_floor, due);
}

void QueueTransaction::add(const Message& message, std::string value) {
  const std::string message_key =
      sortable(message.sent_ms != 0 ? message.sent_ms : now_ms_) + sortable(totals_.next_number++);
  const MessageHead first{.due_ms = now_ms_ + message.delay_ms, .bytes = value.size()};
  insert(message_key, first, std::move(value));
}

void QueueTransaction::insert(const std::string& message_key, const MessageHead& head,
                              std::string value) {
  if (totals_.messages++ == 0) totals_.due_floor = totals_.head_floor = "\xff";
  totals_.bytes += value.size();
  totals_.head_floor = std::min(totals_.head_floor, message_key);
  if (hidden_) hidden_->add(head.due_ms, head.receives != 0);
  put_head(message_key, head);
  mutation_.puts.push_back({row_name(RowKind::kBody, queue_id_, message_key), std::move(value)});
}

void QueueTransaction::update(const std::string& message_key, const MessageHead& before,
                              const MessageHead& head) {
  if (before.due_ms != head.due_ms) {
    remove_row(RowKind::kDue, sortable(before.due_ms) + message_key);
  }
  put_head(message_key, head);
  if (!hidden_) return;
  hidden_->remove(before.due_ms, before.receives != 0);
  hidden_->add(head.due_ms, head.receives != 0);
}

void QueueTransaction::remove(const std::string& message_key, const MessageHead& head) {
  remove_row(RowKind::kDue, sortable(head.due_ms) + message_key);
  remove_row(RowKind::kHead, message_key);
  remove_row(RowKind::kBody, message_key);
  totals_.messages -= std::min<uint64_t>(totals_.messages, 1);
  totals_.bytes -= std::min(totals_.bytes, head.bytes);
  if (hidden_) hidden_->remove(head.due_ms, head.receives != 0);
}

void QueueTransaction::remove_row(RowKind kind, const std::string& tail) {
  mutation_.deletes.push_back(row_name(kind, queue_id_, tail));
}

void QueueTransaction::set_totals(Totals totals) {
  totals_ = std::move(totals);
  hidden_.reset();
  counted_anew_ = true;
}

void QueueTransaction::close() {
  closed_ = true;
  mutation_.deletes.push_back(row_name(RowKind::kTotals, queue_id_));
}

async::Task<Status> QueueTransaction::commit() {
  store::Row written{row_name(RowKind::kTotals, queue_id_), encode(totals_), {}};
  if (!closed_) mutation_.puts.push_back({written.key, written.value});
  CO_TRY_ASSIGN(written.sequence, co_await store_.commit(std::move(mutation_)));
  row_ = std::move(written);
  co_return Status();
}

}  // namespace strata::queues
