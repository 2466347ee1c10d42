// Tells from a request's head which API its client expects, and builds an error that it can read.
//
// Thread rule: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/gateway/response.h"
#include "common/net/http/message.h"

namespace strata::app {

enum class ClientKind : uint8_t { kUnknown, kBrowser, kAws, kGcs, kGce, kAzure };

// Nothing is verified: use it only to word an error.
[[nodiscard]] ClientKind client_kind_of(const http::RequestHead& head);

// The name of the listener that serves such clients, such as "gcs"; empty if any may.
[[nodiscard]] std::string_view listener_of(ClientKind kind) noexcept;

// The code with which the client's cloud refuses a malformed request.
[[nodiscard]] std::string_view bad_request_code(ClientKind kind) noexcept;

// The error in the format of the client's cloud, and for AWS in that of the signed service.
[[nodiscard]] gateway::Response render_for_client(ClientKind kind, const http::RequestHead& head,
                                                  const gateway::ApiError& error);

}  // namespace strata::app
