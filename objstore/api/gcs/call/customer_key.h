// Customer-supplied encryption keys, which come with each request and are never stored.
//
// Source: Cloud Storage, "Customer-supplied encryption keys". Thread rule: any thread.
#pragma once

#include <optional>
#include <string>

#include "common/base/result.h"
#include "common/net/http/message.h"
#include "objstore/object/encryption/vault.h"

namespace strata::gcs {

enum class KeyOf { kObject, kCopySource };
// nullopt: no key was sent. `invalid` if it is incomplete or its hash does not match.
[[nodiscard]] Result<std::optional<encryption::CustomerKey>> customer_key(
    const http::Headers& headers, KeyOf which = KeyOf::kObject);

// Builds a customer key from a secret, including the MD5 that S3 responses report.
[[nodiscard]] encryption::CustomerKey customer_key_of(const crypto::Secret& secret);
// In base64. Google's responses identify a key by this hash.
[[nodiscard]] std::string sha256_of(const encryption::CustomerKey& key);

// The key hash stored in the envelope; nullopt without a customer key, "" if S3 wrote the object.
[[nodiscard]] std::optional<std::string> customer_hash_of(const std::string& envelope);

}  // namespace strata::gcs
