// Routes an Azure request to its row in the operation table.
#pragma once

#include "common/base/result.h"
#include "common/gateway/parameters.h"
#include "common/net/http/message.h"
#include "objstore/api/azure/call/operation.h"
#include "objstore/api/azure/request/target.h"

namespace strata::azure {

// The URL of a blob in the root container omits the container, so this adds it to `target`.
// UnsupportedHttpVerb if no operation has the method, InvalidQueryParameterValue if none matches
// the query.
[[nodiscard]] Result<const OperationInfo*> route(const http::RequestHead& head,
                                                 const gateway::Parameters& query, Target& target);

}  // namespace strata::azure
