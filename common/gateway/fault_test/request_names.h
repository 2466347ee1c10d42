// What a trial calls a request, and how it recognizes a retry.
#pragma once

#include <string>
#include <string_view>

#include "common/gateway/protocol.h"

namespace strata::fault_test {

// The name of the header or parameter that makes the request conditional; empty if none does.
[[nodiscard]] std::string_view condition_of(const http::RequestHead& head);
// BUCKET/KEY, or a listing's BUCKET/PREFIX.
[[nodiscard]] std::string resource_of(const gateway::Request& request, gateway::OperationKind kind);
// Equal for a request and its retries, also if each has a newly signed URL.
[[nodiscard]] std::string identity_of(const gateway::Request& request);
// The number of this try, from 1, as AWS's SDKs state it; 0 for other clients.
[[nodiscard]] uint64_t attempt_of(const http::RequestHead& head);

}  // namespace strata::fault_test
