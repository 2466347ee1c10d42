// Encodes and decodes the outbox row of an undelivered event. docs/internals/object-format.md has
// the grammar.
#pragma once

#include <string>
#include <string_view>

#include "objstore/object/records/event.h"
#include "objstore/object/records/record_format.h"

namespace strata::object {

struct EventRecord {
  Notice notice;
  // The number of the key's previous event, if that may still be pending for the same target.
  uint64_t previous = 0;
};

// Omits target, bucket and key, which are in the row key. Stores only the subscription's id, format
// and extras.
[[nodiscard]] std::string encode_event(const Event& event, const Subscription& subscription,
                                       uint64_t previous);
[[nodiscard]] Result<EventRecord> decode_event(std::string_view name, std::string_view value);

}  // namespace strata::object
