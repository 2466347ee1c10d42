// The event target "sqs:ARN" for queues on an external server. It sends signed requests in SQS's
// query protocol, which AWS and all its emulators support.
#pragma once

#include <string>

#include "common/io/clock.h"
#include "common/post/poster.h"
#include "common/sigv4/client.h"
#include "objstore/events/target.h"

namespace strata::hooks {

// All that is referred to outlives the resolver.
struct OutsideSqs {
  std::string url;  // without a slash at its end
  sigv4::Keys keys;
  const io::Clock& clock;  // the real one
  const events::Formats& formats;
  post::Poster& poster;
};
[[nodiscard]] events::Targets::Resolver outside_sqs_resolver(OutsideSqs server);

}  // namespace strata::hooks
