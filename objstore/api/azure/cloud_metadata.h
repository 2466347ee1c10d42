// Serves Azure's cloud metadata document, through which Terraform (`metadata_host`) and other
// Resource Manager clients discover this server.
//
// Pure functions, safe from any thread.
#pragma once

#include "common/gateway/response.h"
#include "common/net/http/message.h"

namespace strata::azure {

[[nodiscard]] bool is_cloud_metadata_request(const http::RequestHead& head) noexcept;

// Describes a cloud whose storage accounts are ACCOUNT.blob.HOST, with the request's HOST. The
// endpoints of other services are listed only because clients require them.
[[nodiscard]] gateway::Response cloud_metadata(const http::RequestHead& head);

}  // namespace strata::azure
