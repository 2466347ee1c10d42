// SignIn: handles /console/session, which exchanges an access key and secret for a session cookie.
//
//   POST    {"access_key": "...", "secret": "..."}, for temporary keys also "session_token":
//           200 with who that is and the session's cookie; 403; 429 after too many wrong ones
//   GET     who is signed in, or 401
//   DELETE  signs out
//
// Thread rule: any loop.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "common/net/http/server.h"
#include "objstore/services/sessions/sessions.h"
#include "objstore/services/sessions/sign_in_throttle.h"
#include "strata/console/signed_calls.h"

namespace strata::app {

using sessions::SignedIn;

// Whether a session with these keys may administer the server. Must not block.
using AdminCheck = std::function<bool(const sigv4::Keys& keys, const http::RequestHead& head)>;
// The present stamp of an access key (access::Principal::key_stamp); empty if the key is not valid.
// Must not block.
using KeyStamp = std::function<std::string(const std::string& access_key)>;

class SignIn {
 public:
  // calls outlives this; the next three as for Sessions.
  SignIn(const SignedCalls& calls, sessions::KeyValueStore& kv_store, RandomSource& random,
         std::string secret, AdminCheck administers, KeyStamp stamp_of)
      : calls_(calls),
        shared_(kv_store.is_shared()),
        sessions_(kv_store, random, std::move(secret)),
        tries_(kv_store),
        administers_(std::move(administers)),
        stamp_of_(std::move(stamp_of)) {}

  // The user of the request's session cookie, or null. See has_ended() before serving it.
  [[nodiscard]] async::Task<Result<std::shared_ptr<const SignedIn>>> who(
      const http::RequestHead& request);
  // Whether the session was revoked, or its key has ended since the sign-in.
  [[nodiscard]] bool has_ended(const SignedIn& who) const;
  [[nodiscard]] bool is_administrator(const SignedIn& who, const http::RequestHead& head) const {
    return administers_(who.keys, head);
  }
  // The request outlives the task.
  [[nodiscard]] gateway::ResponseTask handle(const gateway::Request& request);

 private:
  [[nodiscard]] gateway::ResponseTask sign_in(const gateway::Request& request);
  // Resolves the keys to an identity by calling this server; kPermissionDenied if they are invalid.
  [[nodiscard]] async::Task<Result<SignedIn>> identify(const gateway::Request& request,
                                                       sigv4::Keys keys) const;
  [[nodiscard]] gateway::Response session_response(const SignedIn& who,
                                                   const http::RequestHead& head) const;

  const SignedCalls& calls_;
  const bool shared_;  // with other servers, which may have other ports
  sessions::Sessions sessions_;
  sessions::SignInThrottle tries_;
  const AdminCheck administers_;
  const KeyStamp stamp_of_;
};

// The keys of the JSON above; kInvalidArgument says what is wrong.
[[nodiscard]] Result<sigv4::Keys> read_sign_in(std::string_view json);

}  // namespace strata::app
