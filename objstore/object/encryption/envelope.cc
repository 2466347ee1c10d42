// Encodes envelopes, and wraps and unwraps data keys.
#include "objstore/object/encryption/envelope.h"

#include <array>
#include <cstring>

#include "common/base/check.h"
#include "common/base/crypto/aes_gcm.h"
#include "common/base/field_reader.h"
#include "objstore/object/encryption/segments.h"

namespace strata::encryption {
namespace {

constexpr uint8_t kEnvelopeVersion = 1;
constexpr std::string_view kWrapLabel = "strata wrap key 1";
constexpr size_t kWrapSaltBytes = 16;
constexpr size_t kWrappedBytes = kWrapSaltBytes + crypto::kKeyBytes + crypto::kTagBytes;
constexpr size_t kGenerationBytesMax = 32;
constexpr size_t kMd5TextBytesMax = 24;
constexpr size_t kOriginBytesMax = 255;

void put_text(std::string& out, std::string_view text) {
  CHECK(text.size() <= UINT16_MAX);
  std::array<std::byte, 2> length;
  store_big(length.data(), static_cast<uint16_t>(text.size()));
  out += as_text(length);
  out += text;
}

std::string_view take_text(FieldReader& in, size_t bytes_max) {
  const auto bytes = in.big<uint16_t>();
  if (bytes > bytes_max) in.fail();
  return in.bytes(bytes);
}

// The associated data of the wrapping. Fields are length-prefixed to keep them unambiguous.
std::string associated_data(const Envelope& envelope, std::string_view bucket,
                            std::string_view key) {
  std::string text(1, static_cast<char>(envelope.method));
  put_text(text, envelope.key_name);
  put_text(text, envelope.generation);
  put_text(text, envelope.context);
  put_text(text, envelope.origin_bucket.empty() ? bucket : envelope.origin_bucket);
  put_text(text, key);
  return text;
}

}  // namespace

std::string encode(const Envelope& envelope) {
  std::string out;
  out += static_cast<char>(kEnvelopeVersion);
  out += static_cast<char>(envelope.method);
  out += static_cast<char>(envelope.bucket_key ? 1 : 0);
  put_text(out, envelope.key_name);
  put_text(out, envelope.generation);
  put_text(out, envelope.key_text);
  put_text(out, envelope.context);
  put_text(out, envelope.customer_md5);
  put_text(out, envelope.wrapped);
  if (!envelope.origin_bucket.empty()) put_text(out, envelope.origin_bucket);
  return out;
}

Result<Envelope> decode_envelope(std::string_view bytes) {
  FieldReader in(bytes);
  const auto version = in.big<uint8_t>();
  if (version > kEnvelopeVersion) {
    return Error(Code::kUnsupported,
                 "an object was encrypted by a newer program: start that program");
  }
  Envelope envelope;
  const auto method = in.big<uint8_t>();
  const auto flags = in.big<uint8_t>();
  envelope.method = static_cast<Method>(method);
  envelope.bucket_key = flags == 1;
  envelope.key_name = take_text(in, kKeyNameBytesMax);
  envelope.generation = take_text(in, kGenerationBytesMax);
  envelope.key_text = take_text(in, kKeyTextBytesMax);
  envelope.context = take_text(in, kContextBytesMax);
  envelope.customer_md5 = take_text(in, kMd5TextBytesMax);
  envelope.wrapped = take_text(in, kWrappedBytes);
  if (envelope.method == Method::kCustomer && !in.rest().empty()) {
    envelope.origin_bucket = take_text(in, kOriginBytesMax);
    if (envelope.origin_bucket.empty()) in.fail();
  }
  const bool known = method >= 1 && method <= 3 && flags <= 1 && version == kEnvelopeVersion;
  if (!in.ok() || !in.rest().empty() || !known || envelope.wrapped.size() != kWrappedBytes) {
    return Error(Code::kCorrupt, "an object's encryption record does not decode");
  }
  return envelope;
}

crypto::Secret make_data_key(Envelope& envelope, const crypto::Secret& wrapping_key,
                             std::string_view bucket, std::string_view key, RandomSource& random) {
  crypto::Secret data_key;
  random.fill(data_key.mutable_bytes());
  std::array<std::byte, kWrappedBytes> wrapped{};
  const MutableBytes salt = MutableBytes(wrapped).first(kWrapSaltBytes);
  random.fill(salt);
  crypto::AesGcm cipher(derive_key(wrapping_key, kWrapLabel, as_text(salt)));
  // The key is derived for this one message, so a fixed nonce is safe.
  cipher.seal(crypto::Nonce{}, as_bytes(associated_data(envelope, bucket, key)), data_key.bytes(),
              MutableBytes(wrapped).subspan(kWrapSaltBytes));
  envelope.wrapped = as_text(wrapped);
  return data_key;
}

Result<crypto::Secret> open_data_key(const Envelope& envelope, const crypto::Secret& wrapping_key,
                                     std::string_view bucket, std::string_view key) {
  CHECK(envelope.wrapped.size() == kWrappedBytes);
  const std::string_view wrapped = envelope.wrapped;
  crypto::AesGcm cipher(derive_key(wrapping_key, kWrapLabel, wrapped.substr(0, kWrapSaltBytes)));
  crypto::Secret data_key;
  if (!cipher.open(crypto::Nonce{}, as_bytes(associated_data(envelope, bucket, key)),
                   as_bytes(wrapped.substr(kWrapSaltBytes)), data_key.mutable_bytes())) {
    return Error(Code::kPermissionDenied, kWrongKeyReason,
                 "the encryption key is not the one that the object was stored with");
  }
  return data_key;
}

}  // namespace strata::encryption
