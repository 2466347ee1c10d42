// Streams the response to MinIO's listen call: one line per event, until client or server stops.
#pragma once

#include <memory>
#include <string>

#include "common/gateway/parameters.h"
#include "common/runtime/async/byte_source.h"
#include "objstore/services/events/feed.h"
#include "objstore/services/notifications/payloads.h"

namespace strata::notifications {

// query: events (repeated), prefix, suffix, ping. Errors have S3's code as their reason; kBusy
// where too many listen. The feed outlives the stream. A bucket without a name stands for all of
// its owner's. with_calls: reads and buckets have events too.
[[nodiscard]] Result<std::unique_ptr<async::ByteSource>> open_listen_stream(
    events::Feed& feed, const object::BucketInfo& bucket, const gateway::Parameters& query,
    Origin origin, bool with_calls);

}  // namespace strata::notifications
