// The lines of `mc admin config`: "notify_webhook[:ID] KEY=VALUE ...". Does no I/O.
// Errors quote no value. Other subsystems are kUnsupported.
#pragma once

#include <string>
#include <string_view>

#include "objstore/services/notifications/webhook_registry.h"

namespace strata::minio_admin {

// Keys that a line does not name keep their values. It enables its webhook unless it says
// otherwise.
[[nodiscard]] Status apply_config(std::string_view text, notifications::StoredWebhooks& webhooks);
// Each line names a webhook to remove or, after it, the keys to clear.
[[nodiscard]] Status clear_config(std::string_view text, notifications::StoredWebhooks& webhooks);
// name: the subsystem for all webhooks, or with an id. Tokens are left out.
[[nodiscard]] Result<std::string> render_config(std::string_view name,
                                                notifications::StoredWebhooks webhooks);

}  // namespace strata::minio_admin
