// The event target "webhook:ID": one POST per event, with the payload's attributes as headers.
#pragma once

#include "common/post/http_client.h"
#include "objstore/events/target.h"
#include "objstore/hooks/webhook_list.h"

namespace strata::hooks {

// The formats and the HTTP client outlive the resolver. Stopping the client interrupts the targets.
[[nodiscard]] events::Targets::Resolver webhook_resolver(const Webhooks& webhooks,
                                                         const events::Formats& formats,
                                                         post::HttpClient& http_client);

}  // namespace strata::hooks
