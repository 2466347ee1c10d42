// Shared access signatures: URLs that carry a permission.
//
// Source: "Create an account SAS", "Create a service SAS", "Create a user delegation SAS". Pure
// functions, safe from any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/front/parameters.h"
#include "common/http/message.h"
#include "common/io/clock.h"
#include "objstore/azure/request/target.h"

namespace strata::azure {

// What such a URL allows. Times that are absent are unbounded.
struct Grant {
  enum class Kind : uint8_t { kAccount, kService, kDelegation };
  Kind kind = Kind::kAccount;
  std::string permissions;  // letters: r w d l a c t x ...
  std::string types;        // of an account's: s (service), c (container), o (object)
  std::string resource;     // of the others: b, bs, bv, c, d
  std::string identifier;   // a policy of the container says the rest
  std::optional<io::WallTime> start;
  std::optional<io::WallTime> expiry;
  std::string addresses;  // "10.0.0.1" or "10.0.0.1-10.0.0.9"; empty: any
  std::string protocols;  // empty: any
  // What answers to reads say instead of what the blob does: name of a field, value.
  std::vector<std::pair<std::string, std::string>> fields;
};

// Whether the URL has one.
[[nodiscard]] bool has_grant(const front::Parameters& query) noexcept;
// Not yet verified. AuthenticationFailed for what is malformed, FeatureNotSupported for a
// restriction that this server cannot keep.
[[nodiscard]] Result<Grant> parse_grant(const front::Parameters& query);
// What was signed.
[[nodiscard]] std::string grant_text(const Grant& grant, const Target& target,
                                     const front::Parameters& query);
// The secret that signs what a user delegates, from the secret of the account.
[[nodiscard]] std::string delegation_key(std::string_view account_key,
                                         const front::Parameters& signed_key);

// Whether the grant holds here and now, for a request like this. Azure's error of what does not.
[[nodiscard]] Status check_grant(const Grant& grant, const http::RequestHead& head,
                                 io::WallTime now);

// "2026-12-24", "2026-12-24T10:00Z" and all that codec::parse_iso8601 takes.
[[nodiscard]] std::optional<io::WallTime> parse_grant_time(std::string_view text);

}  // namespace strata::azure
