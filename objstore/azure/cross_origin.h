// Web pages of other origins: the rules of the service's properties.
//
// Source: "Cross-Origin Resource Sharing (CORS) support for Azure Storage".
#pragma once

#include "common/async/task.h"
#include "common/front/answer.h"
#include "common/http/message.h"
#include "objstore/object/object_store.h"

namespace strata::azure {

// What a browser asks before a page's request. CorsPreflightFailure where no rule allows it.
[[nodiscard]] front::AnswerTask answer_preflight(object::ObjectStore& store,
                                                 const http::RequestHead& head);

// Adds to an answer what lets the page read it, where a rule allows it. All outlives the task.
[[nodiscard]] async::Task<void> add_cross_origin_fields(object::ObjectStore& store,
                                                        const http::RequestHead& head,
                                                        http::Fields& fields);

}  // namespace strata::azure
