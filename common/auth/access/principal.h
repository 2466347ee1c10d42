// Principal: an identity and its policies, resolved once per access key so that requests only read
// it.
//
// Thread rule: immutable.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/auth/access/policy.h"

namespace strata::access {

enum class CallerKind : uint8_t {
  kAnonymous,  // sent no credentials
  kUser,       // a user of an account, or a session of one
  kRole,       // a session of a role
  kRoot        // an account itself
};

struct Principal {
  CallerKind kind = CallerKind::kAnonymous;
  std::string account;       // twelve digits; empty for the anonymous one
  std::string canonical_id;  // of the account
  std::string arn;       // arn:aws:iam::ID:root, ...:user/NAME, arn:aws:sts::ID:assumed-role/R/S
  std::string role_arn;  // for a session: the assumed role
  std::string user_id;   // aws:userid: the account, AIDA..., or AROA...:SESSION
  std::string username;  // aws:username: of users only
  std::vector<std::pair<std::string, std::string>> tags;  // aws:PrincipalTag/KEY
  std::vector<NamedPolicy> policies;                      // of a user and its groups, or of a role
  // The policies that restrict a session. It is unrestricted if there are none and not `narrowed`.
  std::vector<NamedPolicy> session_policies;
  bool narrowed = false;
  int64_t token_issued_ms = 0;  // of a session: aws:TokenIssueTime
  std::string access_key;       // the permanent key that it was resolved for; empty for a session
  std::string session_key;      // of a session: its temporary access key
  std::string key_stamp;        // changes when the sessions that the key opened end; never sent
};

// The value of a tag, whatever the case of its key; null if there is none.
[[nodiscard]] const std::string* principal_tag(const Principal& who, std::string_view key);

// A canonical user id is an opaque name for an account, 64 hex digits. The anonymous user has this
// well-known id of AWS's.
inline constexpr std::string_view kAnonymousCanonicalId = "65a011a29cdf8ec533ec3d1ccaae921c";

}  // namespace strata::access
