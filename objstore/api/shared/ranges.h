// Range requests and their 200, 206 and 416 responses, for every object API.
// Source: RFC 9110 section 14.
#pragma once

#include <string>

#include "common/gateway/response.h"
#include "objstore/object/object_store.h"

namespace strata::api {

// Copies the range and If-Range into `get`. range: the header's value, or null if absent.
void apply_range(const std::string* range, const http::Headers& headers, object::GetRequest& get);

// Translates the ETag in If-Range for an API whose ETags differ from the store's. The arguments
// outlive the task.
[[nodiscard]] async::Task<void> translate_if_range(
    object::ObjectStore& store, std::string (*etag_of)(const object::ObjectInfo& info),
    object::GetRequest& get);

// 200, or 206 with Content-Range; takes the bytes out of `open`.
[[nodiscard]] gateway::Response ranged_response(object::OpenObject& open);

// A 416 with the object's size, from which clients that read in ranges learn that it is empty.
[[nodiscard]] gateway::Response no_such_range(const object::ObjectInfo& info, Error error);

}  // namespace strata::api
