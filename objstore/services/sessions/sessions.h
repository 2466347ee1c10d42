// Sessions: maps console session tokens to the signed-in user and that user's signing keys.
//
// Tokens are never stored, and a session's record cannot be decrypted without its token. Thread
// rule: any loop.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "common/auth/sigv4/client.h"
#include "common/base/random.h"
#include "objstore/services/sessions/key_value_store.h"

namespace strata::sessions {

struct SignedIn {
  sigv4::Keys keys;  // secret: never leaves the server
  std::string arn;
  std::string account;
  std::string user;       // a user's name, or "root" for an account itself
  std::string key_stamp;  // the key's at the sign-in; the session ends when that changes
  [[nodiscard]] bool is_root() const noexcept { return arn.ends_with(":root"); }
};

class Sessions {
 public:
  // Beyond this, the least recently used session is closed.
  static constexpr size_t kSessionsMax = 256;
  static constexpr std::chrono::minutes kIdleMax{60};

  // The store and random outlive this; random is safe from any thread and cryptographically secure.
  // A session is valid only with the `secret` under which it was opened.
  Sessions(KeyValueStore& kv_store, RandomSource& random, std::string secret)
      : kv_store_(kv_store), random_(random), secret_(std::move(secret)) {}

  // Opens a session and returns the token for the browser's cookie.
  [[nodiscard]] async::Task<Result<std::string>> open(SignedIn who);
  // Null for a token that is unknown or was unused for too long. in_use: false for a page's
  // background polling, which does not extend the session.
  [[nodiscard]] async::Task<Result<std::shared_ptr<const SignedIn>>> find(std::string token,
                                                                          bool in_use);
  [[nodiscard]] async::Task<Status> close(std::string token);

 private:
  // Derives 32 bytes that reveal neither the token nor the values for other purposes.
  [[nodiscard]] std::string derive(std::string_view token, std::string_view purpose) const;
  [[nodiscard]] std::string name_of(std::string_view token) const;

  KeyValueStore& kv_store_;
  RandomSource& random_;
  const std::string secret_;
};

}  // namespace strata::sessions
