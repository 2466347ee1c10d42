// From a request to the row of the operation table that it means.
#pragma once

#include "common/base/result.h"
#include "common/front/parameters.h"
#include "common/http/message.h"
#include "objstore/azure/call/operation.h"
#include "objstore/azure/request/target.h"

namespace strata::azure {

// What stands in the root container has no container in its name: it is put into the target.
// UnsupportedHttpVerb where no operation has the method, InvalidQueryParameterValue for what no
// operation is asked by.
[[nodiscard]] Result<const OperationInfo*> route(const http::RequestHead& head,
                                                 const front::Parameters& query, Target& target);

}  // namespace strata::azure
