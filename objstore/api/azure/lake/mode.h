// The POSIX permissions of Data Lake paths. They are stored and reported but, as for Azure's
// superuser, not enforced: policies decide access.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/base/result.h"
#include "common/net/http/message.h"
#include "objstore/api/azure/call/blob_state.h"

namespace strata::azure {

// x-ms-permissions masked by x-ms-umask; nullopt for the default. Fails with InvalidHeaderValue.
[[nodiscard]] Result<std::optional<uint16_t>> mode_of_new(const http::Headers& headers,
                                                          bool directory);

// "rwxr-x---"
[[nodiscard]] std::string mode_text(const BlobState& state, bool directory);

// Adds the owner, group, permissions and ACL headers. Owner and group are always "$superuser".
void add_access_headers(const BlobState& state, bool directory, http::Headers& headers);

}  // namespace strata::azure
