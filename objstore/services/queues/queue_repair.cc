// Rebuilds a queue's head rows, due rows and totals in bounded steps.
#include "objstore/services/queues/queue_repair.h"

#include <algorithm>
#include <array>

namespace strata::queues {
namespace {

// A stage walks one kind of row; kTotals counts the bodies. That comes first too, so that a repair
// which is cut short leaves no totals that hide messages.
constexpr std::array kRepairStages = {RowKind::kTotals, RowKind::kDue, RowKind::kHead,
                                      RowKind::kBody, RowKind::kTotals};

size_t page_rows(RowKind kind) {
  return kind == RowKind::kBody ? 16 : 2000;
}

async::Task<Result<uint64_t>> count_rows(QueueTransaction& change, RowKind kind, std::string from) {
  uint64_t count = 0;
  while (true) {
    CO_TRY_ASSIGN(const auto rows, co_await change.rows_from(kind, from, page_rows(kind)));
    count += rows.size();
    if (rows.size() < page_rows(kind)) co_return count;
    from = rows.back().key + '\0';
  }
}

async::Task<Status> count_anew(QueueTransaction& change) {
  Totals totals{.next_number = change.totals().next_number};
  std::string from;
  while (true) {
    CO_TRY_ASSIGN(const auto rows,
                  co_await change.rows_from(RowKind::kBody, from, page_rows(RowKind::kBody)));
    if (rows.empty()) break;
    for (const store::Row& row : rows) {
      ++totals.messages;
      totals.bytes += row.value.size();
      const uint64_t number = number_in(std::string_view(row.key).substr(sizeof(uint64_t)));
      totals.next_number = std::max(totals.next_number, number + 1);
    }
    from = rows.back().key + '\0';
  }
  change.set_totals(std::move(totals));
  co_return Status();
}

async::Task<Status> repair_due(QueueTransaction& change, const store::Row& row,
                               QueueRepair& repair) {
  const std::string message_key = row.key.substr(sizeof(uint64_t));
  const uint64_t due_ms = number_in(row.key);
  CO_TRY_ASSIGN(const std::optional<MessageHead> head, co_await change.head(message_key));
  if (head) {
    if (head->due_ms != due_ms) change.remove_row(RowKind::kDue, row.key);
    co_return Status();
  }
  CO_TRY_ASSIGN(const auto body, co_await change.row(RowKind::kBody, message_key));
  if (!body) {
    change.remove_row(RowKind::kDue, row.key);
    ++repair.lost;
    co_return Status();
  }
  const bool received = row.value == kWasReceived;
  change.put_head(message_key, {.due_ms = due_ms,
                                .receives = received ? 1U : 0U,
                                .first_received_ms = received ? change.now_ms() : 0,
                                .bytes = body->value.size()});
  ++repair.restored;
  co_return Status();
}

async::Task<Status> repair_head(QueueTransaction& change, const store::Row& row,
                                QueueRepair& repair) {
  CO_TRY_ASSIGN(const MessageHead head, decode_head(row.value));
  const std::string due = sortable(head.due_ms) + row.key;
  CO_TRY_ASSIGN(const auto body, co_await change.row(RowKind::kBody, row.key));
  if (!body) {
    // If the look-up was wrong, the walk over the bodies brings the message back.
    change.remove_row(RowKind::kHead, row.key);
    change.remove_row(RowKind::kDue, due);
    ++repair.lost;
    co_return Status();
  }
  CO_TRY_ASSIGN(const auto due_row, co_await change.row(RowKind::kDue, due));
  if (due_row) co_return Status();
  change.put_head(row.key, head);
  ++repair.restored;
  co_return Status();
}

async::Task<Status> repair_body(QueueTransaction& change, const store::Row& row,
                                QueueRepair& repair) {
  CO_TRY_ASSIGN(const std::optional<MessageHead> head, co_await change.head(row.key));
  if (head) co_return Status();
  change.put_head(row.key, {.due_ms = change.now_ms(), .bytes = row.value.size()});
  repair.restored += 2;
  co_return Status();
}

}  // namespace

async::Task<Status> check_counts(QueueTransaction& change) {
  const Totals& totals = change.totals();
  // An empty queue's floors are meaningless. Otherwise a row below its floor counts as lost.
  const Totals floors = totals.messages == 0 ? Totals() : totals;
  CO_TRY_ASSIGN(const uint64_t heads,
                co_await count_rows(change, RowKind::kHead, floors.head_floor));
  CO_TRY_ASSIGN(const uint64_t due, co_await count_rows(change, RowKind::kDue, floors.due_floor));
  if (heads != totals.messages || due != totals.messages) co_return rows_disagree();
  if (totals.messages != 0) co_return Status();
  const std::string from_start;
  CO_TRY_ASSIGN(const auto bodies, co_await change.rows_from(RowKind::kBody, from_start, 1));
  if (!bodies.empty()) co_return rows_disagree();
  co_return Status();
}

bool QueueRepair::is_done() const {
  return stage == kRepairStages.size();
}

async::Task<Status> repair_some(QueueTransaction& change, QueueRepair& repair) {
  repair.lost = repair.restored = 0;
  const RowKind kind = kRepairStages.at(repair.stage);
  if (kind == RowKind::kTotals) {
    ++repair.stage;
    CO_TRY(co_await count_anew(change));
    co_return Status();
  }
  const auto repair_row = kind == RowKind::kDue    ? repair_due
                          : kind == RowKind::kHead ? repair_head
                                                   : repair_body;
  CO_TRY_ASSIGN(const auto rows, co_await change.rows_from(kind, repair.from, page_rows(kind)));
  for (const store::Row& row : rows) CO_TRY(co_await repair_row(change, row, repair));
  repair.from = rows.empty() ? std::string() : rows.back().key + '\0';
  if (rows.empty()) ++repair.stage;
  co_return Status();
}

}  // namespace strata::queues
