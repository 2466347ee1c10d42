// The event target "webhook:ID": one POST per event, with the payload's attributes as headers.
#pragma once

#include "common/net/http_client/http_client.h"
#include "objstore/services/events/target.h"
#include "objstore/services/notifications/webhook_list.h"

namespace strata::notifications {

// The formats and the HTTP client outlive the target. Stopping the client interrupts it.
[[nodiscard]] std::shared_ptr<events::Target> make_webhook_target(
    Webhook webhook, const events::Formats& formats, http_client::HttpClient& http_client);

}  // namespace strata::notifications
