// Where programs that know Azure by its metadata find this server: Terraform's `metadata_host`, and
// whatever else is built on Azure's Resource Manager.
//
// Pure functions, safe from any thread.
#pragma once

#include "common/front/answer.h"
#include "common/http/message.h"

namespace strata::azure {

[[nodiscard]] bool asks_for_cloud_metadata(const http::RequestHead& head) noexcept;

// A cloud whose storage accounts are ACCOUNT.blob.HOST, HOST being what the request came to. It has
// nothing but storage: the other addresses are there because clients want them filled in.
[[nodiscard]] front::Answer cloud_metadata(const http::RequestHead& head);

}  // namespace strata::azure
