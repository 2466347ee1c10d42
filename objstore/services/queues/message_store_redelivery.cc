// The calls of MessageStore by which a fault test brings messages back.
#include "objstore/services/queues/message_store.h"

namespace strata::queues {
namespace {

constexpr size_t kRevealedAtOnce = 2000;

// In these functions, reference arguments outlive the task.

async::Task<Status> put_message_back(QueueTransaction& change, const std::string& message_key,
                                     const MessageHead& head, const std::string& body) {
  CO_TRY_ASSIGN(const std::optional<MessageHead> before, co_await change.head(message_key));
  if (before) {
    change.update(message_key, *before, head);
  } else if (!body.empty()) {
    change.insert(message_key, head, body);
  }
  co_return Status();
}

async::Task<Status> reveal_messages(QueueTransaction& change, bool delayed_too, size_t& count) {
  count = 0;
  const std::string future = sortable(change.now_ms() + 1);
  CO_TRY_ASSIGN(const auto rows, co_await change.rows_from(RowKind::kDue, future, kRevealedAtOnce));
  for (const store::Row& row : rows) {
    if (row.value != kWasReceived && !delayed_too) continue;
    const std::string message_key = row.key.substr(sizeof(uint64_t));
    CO_TRY_ASSIGN(const std::optional<MessageHead> before, co_await change.head(message_key));
    if (!before) co_return rows_disagree();
    MessageHead head = *before;
    head.due_ms = change.now_ms();
    change.update(message_key, *before, head);
    ++count;
  }
  co_return Status();
}

}  // namespace

async::Task<Result<std::string>> MessageStore::body_row(std::string queue_id,
                                                        std::string message_key) {
  const std::string placement = placement_of(queue_id);
  const std::string name = row_name(RowKind::kBody, queue_id, message_key);
  CO_TRY_ASSIGN(const std::optional<store::Row> row, co_await store_.get(placement, name));
  if (!row) co_return std::string();
  co_return row->value;
}

async::Task<Status> MessageStore::put_back(std::string queue_id, std::string message_key,
                                           MessageHead head, std::string body) {
  const Step step = [&](QueueTransaction& made) {
    return put_message_back(made, message_key, head, body);
  };
  CO_TRY(co_await change(queue_id, step));
  co_return Status();
}

async::Task<Result<size_t>> MessageStore::reveal(std::string queue_id, bool delayed_too) {
  size_t revealed = 0;
  const Step step = [&](QueueTransaction& made) {
    return reveal_messages(made, delayed_too, revealed);
  };
  CO_TRY(co_await change(queue_id, step));
  co_return revealed;
}

}  // namespace strata::queues
