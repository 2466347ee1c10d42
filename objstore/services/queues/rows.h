// The names of the rows of queues and topics: docs/internals/queue-format.md has the grammar.
#pragma once

#include <string>
#include <string_view>

#include "objstore/store/store.h"

namespace strata::queues {

enum class RowKind : char {
  kResource = 'r',     // a queue or topic, by its ARN
  kTotals = 's',       // the counters of a stored queue
  kHead = 'h',         // a message's delivery state
  kBody = 'm',         // a message's immutable content
  kDue = 'v',          // a message, by the time from which it can be received
  kDeletion = 'd',     // when a queue was deleted, by its ARN
  kCertificate = 'c',  // verifies the messages of topics
};

[[nodiscard]] inline std::string rows_of_kind(RowKind kind) {
  return {'q', static_cast<char>(kind)};
}

// name: an ARN or a queue id, without NUL.
[[nodiscard]] inline std::string row_name(RowKind kind, std::string_view name,
                                          std::string_view tail = {}) {
  return rows_of_kind(kind).append(name).append(1, '\0').append(tail);
}

[[nodiscard]] inline std::string name_in_row(std::string_view key) {
  return std::string(key.substr(2, key.find('\0') - 2));
}

// A queue's id is "ARN/RANDOM", and "ARN/RANDOM.RANDOM" after a purge. Returns the part that purges
// keep, and that differs for a new queue of the same name.
[[nodiscard]] inline std::string_view identity_of(std::string_view queue_id) {
  return queue_id.substr(0, queue_id.find('.'));
}

// objstore/services/migration derives the same placement from a row key.
[[nodiscard]] inline std::string placement_of(std::string_view name) {
  return std::string("strata:queue:").append(name);
}

}  // namespace strata::queues
