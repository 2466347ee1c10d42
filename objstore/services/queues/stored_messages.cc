// Scans the body rows of a queue.
#include "objstore/services/queues/stored_messages.h"

#include "objstore/services/queues/queue_transaction.h"

namespace strata::queues {

async::Task<Status> walk_stored_messages(store::Store& store, const encryption::Vault& vault,
                                         std::string queue_id, StoredMessageVisitor see) {
  constexpr size_t kBodiesAtOnce = 32;
  QueueTransaction reader(store, queue_id, {}, 0);
  for (std::string from;;) {
    CO_TRY_ASSIGN(const std::vector<store::Row> rows,
                  co_await reader.rows_from(RowKind::kBody, from, kBodiesAtOnce));
    if (rows.empty()) co_return Status();
    for (const store::Row& row : rows) {
      const Result<Message> message = co_await open_message(&vault, queue_id, row.value);
      CO_TRY(see(message));
    }
    from = rows.back().key + '\0';
  }
}

}  // namespace strata::queues
