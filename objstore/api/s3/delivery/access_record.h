// Formats one line of a server access log.
//
// Source: Amazon S3 user guide, "Amazon S3 server access log format". Thread rule: pure.
#pragma once

#include <string>
#include <string_view>

#include "common/gateway/protocol.h"
#include "objstore/api/s3/request/authenticator.h"
#include "objstore/api/s3/request/copy_source.h"
#include "objstore/api/s3/request/operation.h"

namespace strata::s3 {

// A request whose response is about to be sent.
struct LoggedRequest {
  const gateway::Request& request;
  const ParsedRequest& parsed;
  const OperationInfo* operation;  // null: a preflight, or unknown
  Mechanism mechanism;
  const gateway::Response& response;
  std::string_view host_id;
  Duration elapsed;
};

// Ends in a newline, and holds no signature or token. owner_id: the canonical id of the bucket's
// owner. source: not null for the line about the source of a copy.
[[nodiscard]] std::string access_record(const LoggedRequest& logged, std::string_view owner_id,
                                        io::WallTime now, const CopySource* source);

}  // namespace strata::s3
