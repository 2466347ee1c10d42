// Routes an Azure request to its row in the operation table.
#pragma once

#include "common/base/result.h"
#include "common/front/parameters.h"
#include "common/http/message.h"
#include "objstore/azure/call/operation.h"
#include "objstore/azure/request/target.h"

namespace strata::azure {

// The URL of a blob in the root container omits the container, so this adds it to `target`.
// UnsupportedHttpVerb if no operation has the method, InvalidQueryParameterValue if none matches
// the query.
[[nodiscard]] Result<const OperationInfo*> route(const http::RequestHead& head,
                                                 const front::Parameters& query, Target& target);

}  // namespace strata::azure
