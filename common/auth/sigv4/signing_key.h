// Derives and caches Signature Version 4 signing keys, and computes signatures.
#pragma once

#include <array>
#include <cstddef>
#include <list>
#include <string>
#include <string_view>
#include <unordered_map>

#include "common/auth/sigv4/scope.h"
#include "common/base/bytes.h"
#include "common/base/digest/hmac_key.h"
#include "common/base/mutex.h"

namespace strata::sigv4 {

// The key of one secret for one scope: a secret itself. Never log it.
using SigningKey = std::array<std::byte, 32>;

// HMAC chain over "AWS4" + secret, date, region, service, "aws4_request".
[[nodiscard]] SigningKey derive_signing_key(std::string_view secret, const Scope& scope);

// "AWS4-HMAC-SHA256\n" amz_date "\n" scope "\n" hex(sha256(canonical_request)).
[[nodiscard]] std::string string_to_sign(std::string_view amz_date, const Scope& scope,
                                         std::string_view canonical_request);

// 64 lower-case hex digits over any string to sign; also for a POST form's base64 policy.
[[nodiscard]] std::string sign(const SigningKey& key, std::string_view text);

// Compares in constant time if the lengths are equal.
[[nodiscard]] bool signatures_equal(std::string_view expected, std::string_view given) noexcept;

// A key that is ready to sign many requests.
struct PreparedKey {
  explicit PreparedKey(const SigningKey& derived) noexcept : key(derived), hmac(derived) {}
  // Whether the signature is sign(key, string_to_sign(...)) of these; as signatures_equal.
  [[nodiscard]] bool has_signed(std::string_view amz_date, const Scope& scope,
                                std::string_view canonical_request,
                                std::string_view signature) const;
  SigningKey key;
  digest::HmacKey hmac;
};

// Keeps derived keys, because deriving one costs four HMACs a request.
//
// Thread rule: any thread. At most `capacity` keys; the least recently used is evicted. A call with
// another secret for the same access key derives anew and replaces what was kept.
class SigningKeyCache {
 public:
  static constexpr size_t kCapacity = 1024;
  explicit SigningKeyCache(size_t capacity = kCapacity);
  ~SigningKeyCache();
  SigningKeyCache(const SigningKeyCache&) = delete;
  SigningKeyCache& operator=(const SigningKeyCache&) = delete;

  [[nodiscard]] PreparedKey get(std::string_view access_key, std::string_view secret,
                                const Scope& scope);
  // Drops every key of this access key: call it when a user is deleted or its secret changes.
  void forget(std::string_view access_key);
  [[nodiscard]] size_t size() const;

 private:
  struct Entry {
    std::string name;  // access key, date, region, service
    std::string access_key;
    Scope scope;
    std::string secret;  // to notice that it changed
    PreparedKey ready;
  };
  using Entries = std::list<Entry>;
  void drop(Entries::iterator entry) REQUIRES(mutex_);

  const size_t capacity_;
  mutable Mutex mutex_;
  Entries entries_ GUARDED_BY(mutex_);  // used most recently first
  // The keys are views of Entry::name.
  std::unordered_map<std::string_view, Entries::iterator> by_name_ GUARDED_BY(mutex_);
};

}  // namespace strata::sigv4
