// CallInfo: what fault rules and profiles match a request by.
#pragma once

#include <string>
#include <string_view>

#include "common/gateway/protocol.h"

namespace strata::faults {

struct CallInfo {
  const gateway::Request& request;
  std::string operation;  // see normalized_name()
  std::string bucket;     // or disk, or snapshot
  std::string key;
  gateway::OperationTraits traits;
};
[[nodiscard]] CallInfo call_info_of(const gateway::Request& request);

// Converts to lower case and drops spaces, so that "Get Blob" equals "GetBlob".
[[nodiscard]] std::string normalized_name(std::string_view operation);

}  // namespace strata::faults
