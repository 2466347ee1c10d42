// Parses SharedKey and SharedKeyLite authorization and builds their string to sign.
//
// Source: "Authorize with Shared Key". Pure functions, safe from any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/gateway/parameters.h"
#include "common/net/http/message.h"
#include "objstore/api/azure/request/target.h"

namespace strata::azure {

// A parsed SharedKey or SharedKeyLite Authorization header.
struct SharedKeyClaim {
  bool lite = false;
  std::string account;
  std::string signature;  // raw
};
// nullopt if the header is malformed or uses another scheme.
[[nodiscard]] std::optional<SharedKeyClaim> parse_shared_key(std::string_view authorization);

// The order of the x-ms- headers. Current SDKs sort them as Azure does, other clients bytewise.
enum class HeaderOrder : uint8_t { kBytewise, kAzureCollation };

// Omits the account if target.account is empty.
[[nodiscard]] std::string shared_key_string_to_sign(const http::RequestHead& head,
                                                    const Target& target,
                                                    const gateway::Parameters& query, bool lite,
                                                    HeaderOrder order = HeaderOrder::kBytewise);

}  // namespace strata::azure
