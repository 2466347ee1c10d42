// Reads of a range, and their answers 200, 206 and 416, for every API. Source: RFC 9110 section 14.
#pragma once

#include <string>

#include "common/front/answer.h"
#include "objstore/object/object_store.h"

namespace strata::wire {

// Puts the range and If-Range into the read. range: the field that has it; null if none came.
void ask_for_range(const std::string* range, const http::Fields& fields, object::GetRequest& get);

// For an API whose entity tags are not the store's: turns that of If-Range into the store's. All
// outlive the task.
[[nodiscard]] async::Task<void> translate_if_range(
    object::ObjectStore& store, std::string (*etag_of)(const object::ObjectInfo& info),
    object::GetRequest& get);

// 200, or 206 with Content-Range; takes the bytes out of `open`.
[[nodiscard]] front::Answer ranged_answer(object::OpenObject& open);

// A 416 tells how long the object is: clients that read in pieces learn from it that it is empty.
[[nodiscard]] front::Answer no_such_range(const object::ObjectInfo& info, Error error);

}  // namespace strata::wire
