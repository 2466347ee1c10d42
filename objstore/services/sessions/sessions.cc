// Encrypts, looks up and expires session records.
#include "objstore/services/sessions/sessions.h"

#include <array>

#include "common/base/codec/text.h"
#include "common/base/crypto/aes_gcm.h"
#include "common/base/digest/checksum.h"
#include "objstore/object/records/record_io.h"

namespace strata::sessions {
namespace {

constexpr size_t kTokenBytes = 32;
constexpr const char* kSessionNames = "session/";
// Each key encrypts only one message, so a fixed nonce is safe.
constexpr crypto::Nonce kOnlyNonce{};

// The session's fields in their stored order.
std::array<std::string*, 7> texts_of(SignedIn& who) {
  sigv4::Keys& keys = who.keys;
  return {&keys.access_key, &keys.secret, &keys.session_token, &who.arn,
          &who.account,     &who.user,    &who.key_stamp};
}

std::string seal_session(SignedIn who, const std::string& key) {
  object::RecordWriter out;
  for (const std::string* const text : texts_of(who)) out.text(*text);
  const std::string plain = std::move(out).take();
  ByteVector sealed(plain.size() + crypto::kTagBytes);
  crypto::AesGcm(crypto::Secret(as_bytes(key))).seal(kOnlyNonce, {}, as_bytes(plain), sealed);
  return to_string(sealed);
}

// Null if the record does not decrypt with this key.
std::shared_ptr<const SignedIn> unseal_session(std::string_view sealed, const std::string& key) {
  if (sealed.size() < crypto::kTagBytes) return nullptr;
  ByteVector plain(sealed.size() - crypto::kTagBytes);
  crypto::AesGcm cipher{crypto::Secret(as_bytes(key))};
  if (!cipher.open(kOnlyNonce, {}, as_bytes(sealed), plain)) return nullptr;
  auto who = std::make_shared<SignedIn>();
  object::RecordReader in(as_text(plain));
  for (std::string* const text : texts_of(*who)) *text = in.text(plain.size());
  return in.ok() ? who : nullptr;
}

}  // namespace

std::string Sessions::derive(std::string_view token, std::string_view purpose) const {
  const std::string message = std::string(purpose) + '\0' + secret_;
  return digest::hmac_sha256(as_bytes(token), as_bytes(message));
}

std::string Sessions::name_of(std::string_view token) const {
  return kSessionNames + codec::to_hex(std::string_view(derive(token, "name")));
}

async::Task<Result<std::string>> Sessions::open(SignedIn who) {
  std::string token = codec::to_hex(random_.bytes(kTokenBytes));
  const std::string name = name_of(token);
  const std::optional<std::string> sealed = seal_session(std::move(who), derive(token, "key"));
  CO_TRY(co_await kv_store_.set(name, sealed));
  // Trim after writing, so that the last of several concurrent sign-ins sees them all.
  const std::string names = kSessionNames;
  CO_TRY(co_await kv_store_.trim(names, kIdleMax, kSessionsMax));
  co_return std::move(token);
}

async::Task<Result<std::shared_ptr<const SignedIn>>> Sessions::find(std::string token,
                                                                    bool in_use) {
  std::shared_ptr<const SignedIn> who;
  if (token.size() != 2 * kTokenBytes) co_return who;
  const std::string name = name_of(token);
  CO_TRY_ASSIGN(const std::optional<Record> record, co_await kv_store_.find(name));
  if (!record) co_return who;
  std::optional<std::string> kept;
  if (kv_store_.now() - record->written <= kIdleMax) {
    who = unseal_session(record->text, derive(token, "key"));
    if (!who || !in_use) co_return who;
    kept = record->text;
  }
  // Failure is harmless: a concurrent request has refreshed or closed the session, and a store that
  // rejects writes should not lock readers out.
  (void)co_await kv_store_.swap(*record, kept);
  co_return who;
}

async::Task<Status> Sessions::close(std::string token) {
  if (token.size() != 2 * kTokenBytes) co_return Status();
  const std::string name = name_of(token);
  const std::optional<std::string> nothing;
  co_return co_await kv_store_.set(name, nothing);
}

}  // namespace strata::sessions
