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
  // The number of the key's event before this one, if that may still wait for the same target.
  uint64_t previous = 0;
};

// Target, bucket and key are in the row's name; of the subscription only id, format and extras.
[[nodiscard]] std::string encode_event(const Event& event, const Subscription& subscription,
                                       uint64_t previous);
[[nodiscard]] Result<EventRecord> decode_event(std::string_view name, std::string_view value);

}  // namespace strata::object
