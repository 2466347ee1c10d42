// The event target "sqs:ARN" for queues on an external server. It sends signed requests in SQS's
// query protocol, which AWS and all its emulators support.
#pragma once

#include <string>

#include "common/auth/sigv4/client.h"
#include "common/net/http_client/http_client.h"
#include "common/runtime/io/clock.h"
#include "objstore/services/events/target.h"

namespace strata::notifications {

// All that is referred to outlives the resolver.
struct ExternalSqs {
  std::string url;  // without a slash at its end
  sigv4::Keys keys;
  const io::Clock& clock;  // the real one
  const events::Formats& formats;
  http_client::HttpClient& http_client;
};
[[nodiscard]] events::Targets::Resolver external_sqs_resolver(ExternalSqs server);

}  // namespace strata::notifications
