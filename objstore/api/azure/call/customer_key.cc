// Parses x-ms-encryption-key and checks it against a blob's key.
#include "objstore/api/azure/call/customer_key.h"

#include <utility>

#include "objstore/api/azure/request/errors.h"
#include "objstore/object/encryption/envelope.h"

namespace strata::azure {

namespace {

std::optional<encryption::Envelope> customer_envelope(const object::ObjectInfo& info) {
  if (info.extras.encryption.empty()) return std::nullopt;
  Result<encryption::Envelope> envelope = encryption::decode_envelope(info.extras.encryption);
  if (!envelope.ok() || envelope->method != encryption::Method::kCustomer) return std::nullopt;
  return std::move(*envelope);
}

Result<std::optional<encryption::CustomerKey>> customer_key_in(const http::Headers& headers,
                                                               std::string_view name) {
  const std::string* const key = headers.find(name);
  if (key == nullptr) return std::optional<encryption::CustomerKey>();
  std::optional<encryption::CustomerKey> customer = encryption::decode_customer_key(*key);
  if (!customer) return bad_header(name);
  const std::string hash_name = std::string(name) + "-sha256";
  if (headers.get(hash_name) != encryption::sha256_of(*customer)) return bad_header(hash_name);
  return customer;
}

}  // namespace

Result<std::optional<encryption::CustomerKey>> customer_key_of(const Call& call) {
  return customer_key_in(call.headers(), "x-ms-encryption-key");
}

Result<std::optional<encryption::CustomerKey>> source_key_of(const Call& call) {
  return customer_key_in(call.headers(), "x-ms-source-encryption-key");
}

Status check_customer_key(const Call& call, const object::ObjectInfo& info) {
  TRY_ASSIGN(const std::optional<encryption::CustomerKey> key, customer_key_of(call));
  const std::optional<encryption::Envelope> envelope = customer_envelope(info);
  if (!key && !envelope) return {};
  if (!key) return Error(Code::kInvalidArgument, encryption::kKeyNeededReason, "no key came");
  if (!envelope) {
    return Error(Code::kInvalidArgument, encryption::kKeyNotApplicableReason, "a key came");
  }
  TRY(encryption::open_data_key(*envelope, key->secret, call.bucket.name, call.target.blob));
  return {};
}

}  // namespace strata::azure
