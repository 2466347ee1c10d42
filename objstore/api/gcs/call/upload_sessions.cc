// Serializes and signs session tokens, and encrypts the customer key in them.
#include "objstore/api/gcs/call/upload_sessions.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/crypto/aes_gcm.h"
#include "common/base/digest/checksum.h"
#include "common/base/strings.h"
#include "common/gateway/parameters.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/object/encryption/vault.h"

namespace strata::gcs {

namespace {

constexpr size_t kTokenBytesMax = 4096;
constexpr size_t kSealBytes = 32;  // hex digits
constexpr int kTokenParts = 11;
constexpr char kBetween = '|';

void append_number(std::string& text, const std::optional<uint64_t>& number) {
  text += kBetween;
  if (number) text += std::to_string(*number);
}

std::string text_of(const UploadSession& session, const std::string& hidden_key) {
  std::string text = session.upload_id;
  append_number(text, session.conditions.if_generation);
  append_number(text, session.conditions.if_not_generation);
  append_number(text, session.conditions.if_metageneration);
  append_number(text, session.conditions.if_not_metageneration);
  append_number(text, session.size_bytes);
  text += kBetween + codec::to_hex(std::string_view(session.crc32c));
  text += kBetween + codec::to_hex(std::string_view(session.md5));
  append_number(text, session.source_generation);
  text += kBetween;
  text += session.xml ? "x" : session.shows_acl ? "a" : "j";
  if (session.size_range.text() != SizeRange().text()) text += session.size_range.text();
  text += kBetween + codec::to_hex(std::string_view(hidden_key));
  return text;
}

crypto::Secret key_of_session(const std::string& secret, const std::string& upload_id) {
  const std::string label = "customer key of " + upload_id;
  return crypto::Secret(as_bytes(digest::hmac_sha256(as_bytes(secret), as_bytes(label))));
}

Error no_session() {
  return {Code::kNotFound, object::reason::kNoSuchUpload, "there is no such upload"};
}

}  // namespace

std::string UploadSessions::seal(const UploadSession& session, std::string_view text) const {
  std::string all = session.bucket;
  all += '\0';
  all += session.object;
  all += '\0';
  all += text;
  return codec::to_hex(std::string_view(digest::hmac_sha256(as_bytes(secret_), as_bytes(all))))
      .substr(0, kSealBytes);
}

std::string UploadSessions::wrap_key(const UploadSession& session) const {
  if (!session.customer_key) return {};
  crypto::AesGcm cipher(key_of_session(secret_, session.upload_id));
  std::string hidden(crypto::kKeyBytes + crypto::kTagBytes, '\0');
  cipher.seal(crypto::Nonce{}, as_bytes(session.upload_id), session.customer_key->secret.bytes(),
              std::as_writable_bytes(std::span(hidden)));
  return hidden;
}

std::optional<encryption::CustomerKey> UploadSessions::unwrap_key(const std::string& upload_id,
                                                                  std::string_view hidden) const {
  if (hidden.size() != crypto::kKeyBytes + crypto::kTagBytes) return std::nullopt;
  crypto::AesGcm cipher(key_of_session(secret_, upload_id));
  crypto::Secret secret;
  if (!cipher.open(crypto::Nonce{}, as_bytes(upload_id), as_bytes(hidden),
                   secret.mutable_bytes())) {
    return std::nullopt;
  }
  return encryption::customer_key_of(secret);
}

std::string UploadSessions::token_of(const UploadSession& session) const {
  const std::string text = text_of(session, wrap_key(session));
  return seal(session, text) + codec::to_hex(std::string_view(text));
}

Result<UploadSession> UploadSessions::open(std::string_view token, std::string bucket,
                                           std::string object) const {
  UploadSession session;
  session.bucket = std::move(bucket);
  session.object = std::move(object);
  if (token.size() > kTokenBytesMax || token.size() < kSealBytes) return no_session();
  const std::optional<std::string> text = codec::from_hex(token.substr(kSealBytes));
  if (!text || !digest::equal_constant_time(seal(session, *text), token.substr(0, kSealBytes))) {
    return no_session();
  }
  if (std::ranges::count(*text, kBetween) != kTokenParts - 1) return no_session();
  std::array<std::string_view, kTokenParts> part;
  std::string_view rest = *text;
  for (std::string_view& one : part) one = take_until(rest, kBetween);
  session.upload_id = part[0];
  session.conditions.if_generation = gateway::parse_long(part[1]);
  session.conditions.if_not_generation = gateway::parse_long(part[2]);
  session.conditions.if_metageneration = gateway::parse_long(part[3]);
  session.conditions.if_not_metageneration = gateway::parse_long(part[4]);
  session.size_bytes = gateway::parse_long(part[5]);
  session.crc32c = codec::from_hex(part[6]).value_or("");
  session.md5 = codec::from_hex(part[7]).value_or("");
  session.source_generation = gateway::parse_long(part[8]);
  session.xml = part[9].starts_with('x');
  session.shows_acl = part[9].starts_with('a');
  if (part[9].size() > 1) TRY(session.size_range.narrow(part[9].substr(1)));
  session.customer_key = unwrap_key(session.upload_id, codec::from_hex(part[10]).value_or(""));
  return session;
}

}  // namespace strata::gcs
