// Parses and hashes the keys in x-goog-encryption-* headers.
#include "objstore/api/gcs/call/customer_key.h"

#include <span>
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

Result<std::optional<encryption::CustomerKey>> customer_key(const http::Headers& headers,
                                                            KeyOf which) {
  const std::string head =
      which == KeyOf::kObject ? "x-goog-encryption-" : "x-goog-copy-source-encryption-";
  const std::string* const algorithm = headers.find(head + "algorithm");
  const std::string* const key = headers.find(head + "key");
  const std::string* const hash = headers.find(head + "key-sha256");
  if (algorithm == nullptr && key == nullptr && hash == nullptr) {
    return std::optional<encryption::CustomerKey>();
  }
  if (algorithm == nullptr || key == nullptr || hash == nullptr || *algorithm != "AES256") {
    return invalid("An encryption key comes with " + head + "algorithm: AES256, " + head +
                   "key and " + head + "key-sha256.");
  }
  std::optional<std::string> raw = codec::from_base64(*key);
  if (!raw || raw->size() != crypto::kKeyBytes) {
    return invalid("The encryption key is not a 256-bit key in base64.");
  }
  encryption::CustomerKey customer = customer_key_of(crypto::Secret(as_bytes(*raw)));
  crypto::wipe(std::as_writable_bytes(std::span(*raw)));
  if (!digest::equal_constant_time(sha256_of(customer), *hash)) {
    return invalid("The encryption key does not match its SHA256 hash.");
  }
  return std::optional<encryption::CustomerKey>(std::move(customer));
}

encryption::CustomerKey customer_key_of(const crypto::Secret& secret) {
  std::string md5 = codec::to_base64(digest::md5(secret.bytes()));
  return {secret, std::move(md5)};
}

std::string sha256_of(const encryption::CustomerKey& key) {
  return codec::to_base64(digest::sha256(key.secret.bytes()));
}

std::optional<std::string> customer_hash_of(const std::string& envelope) {
  if (envelope.empty()) return std::nullopt;
  Result<encryption::Envelope> decoded = encryption::decode_envelope(envelope);
  if (!decoded.ok() || decoded->method != encryption::Method::kCustomer) return std::nullopt;
  return std::move(decoded->key_text);
}

}  // namespace strata::gcs
