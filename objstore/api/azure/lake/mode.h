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

// x-ms-permissions without the bits of x-ms-umask; nullopt: the usual ones. InvalidHeaderValue.
[[nodiscard]] Result<std::optional<uint16_t>> mode_of_new(const http::Headers& headers,
                                                          bool directory);

// "rwxr-x---"
[[nodiscard]] std::string mode_text(const BlobState& state, bool directory);

// Owner, group, permissions and their ACL: everybody here is the account.
void add_access_headers(const BlobState& state, bool directory, http::Headers& headers);

}  // namespace strata::azure
