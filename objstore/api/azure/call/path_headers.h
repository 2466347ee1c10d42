// The Data Lake API's headers for metadata and content properties.
#pragma once

#include <string>
#include <string_view>

#include "objstore/api/azure/call/blob_headers.h"

namespace strata::azure {

// x-ms-properties: "name=base64,name=base64". InvalidMetadata.
[[nodiscard]] Result<Metadata> parse_properties(std::string_view text);
[[nodiscard]] std::string properties_text(const Metadata& properties);

// Whether there is x-ms-content-type, x-ms-content-md5 or a related header.
[[nodiscard]] bool has_path_content(const http::Headers& headers);
// Applies those headers. A property without its header stays as it is. InvalidMd5.
[[nodiscard]] Status apply_path_content(const http::Headers& headers,
                                        object::Attributes& attributes, BlobState& state);

// Keeps x-ms-encryption-context with a new path. InvalidHeaderValue beyond 1 KiB.
[[nodiscard]] Status apply_encryption_context(const http::Headers& headers, BlobState& state);

// By this header Hadoop recognizes a create or rename whose response it lost.
inline constexpr std::string_view kTransactionIdHeader = "x-ms-client-transaction-id";
// Keeps it with a new or renamed path. InvalidHeaderValue beyond 128 bytes.
[[nodiscard]] Status apply_transaction_id(const http::Headers& headers, BlobState& state);
void add_transaction_id(const BlobState& state, http::Headers& headers);

// Adds the id by which Undelete Blob finds the deleted version, if soft delete has kept it.
void add_deletion_id(const Call& call, uint64_t generation, http::Headers& headers);

}  // namespace strata::azure
