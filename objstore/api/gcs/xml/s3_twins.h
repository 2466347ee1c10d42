// Google serves S3's clients too, and takes their x-amz- headers for the x-goog- ones of the same
// name.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/gateway/parameters.h"
#include "common/net/http/message.h"
#include "objstore/api/gcs/request/authenticator.h"

namespace strata::gcs {

// "x-goog-acl" for "x-amz-acl".
[[nodiscard]] std::string twin_of(std::string_view header);

// Whether the signer chose this x-amz- header. Whoever holds a signed URL must not add any.
[[nodiscard]] bool is_of_signer(const Identity& identity, const gateway::Parameters& query,
                                std::string_view header);

// The head with Google's names for S3's headers of copies, ACLs and projects; nullopt if it needs
// no change. A header keeps its name if the request lacks S3's signature, if the signer did not
// choose it, or if its twin is there too.
[[nodiscard]] std::optional<http::RequestHead> with_google_twins(const http::RequestHead& head,
                                                                 const Identity& identity,
                                                                 const gateway::Parameters& query);

// S3's clients send one of these with every object, also to buckets that take no ACL.
[[nodiscard]] bool is_routine_acl(std::string_view canned_acl);

}  // namespace strata::gcs
