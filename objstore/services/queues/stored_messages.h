// Reads all messages of a stored queue, hidden ones too, and changes nothing.
//
// Thread rule: any loop. It runs beside writes, so the result is not a consistent snapshot.
#pragma once

#include <functional>
#include <string>

#include "objstore/services/queues/message_cipher.h"
#include "objstore/store/store.h"

namespace strata::queues {

// Gets an error in place of a message that cannot be decoded. An error that it returns ends the
// walk.
using StoredMessageVisitor = std::function<Status(const Result<Message>& message)>;

// The oldest first. The store and the vault outlive the task.
[[nodiscard]] async::Task<Status> walk_stored_messages(store::Store& store,
                                                       const encryption::Vault& vault,
                                                       std::string queue_id,
                                                       StoredMessageVisitor see);

}  // namespace strata::queues
