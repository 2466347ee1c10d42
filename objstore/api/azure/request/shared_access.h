// Parses and checks shared access signatures (SAS), Azure's presigned URLs.
//
// Source: "Create an account SAS", "Create a service SAS", "Create a user delegation SAS". Pure
// functions, safe from any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/gateway/parameters.h"
#include "common/net/http/message.h"
#include "common/runtime/io/clock.h"
#include "objstore/api/azure/request/target.h"

namespace strata::azure {

// The permissions and limits of a SAS. An absent time is unbounded.
struct SasToken {
  enum class Kind : uint8_t { kAccount, kService, kDelegation };
  Kind kind = Kind::kAccount;
  std::string permissions;  // letters: r w d l a c t x ...
  std::string types;        // account SAS: s (service), c (container), o (object)
  std::string resource;     // other kinds: b, bs, bv, c, d
  std::string identifier;   // names a stored access policy, which supplies the rest
  std::optional<io::WallTime> start;
  std::optional<io::WallTime> expiry;
  std::string addresses;  // "10.0.0.1" or "10.0.0.1-10.0.0.9"; empty: any
  std::string protocols;  // empty: any
  // Response header overrides for reads, as name and value.
  std::vector<std::pair<std::string, std::string>> headers;
  std::string agent;    // suoid: a user whom the ACLs of paths must allow as well
  std::string creator;  // saoid: the owner of new paths
};

// Whether the text may name a user or group: at most 256 bytes of printable UTF-8.
[[nodiscard]] bool is_principal(std::string_view text);

// Whether the query carries a SAS.
[[nodiscard]] bool has_sas(const gateway::Parameters& query) noexcept;
// Does not verify the signature. AuthenticationFailed if the SAS is malformed, FeatureNotSupported
// for a restriction that this server cannot enforce.
[[nodiscard]] Result<SasToken> parse_sas(const gateway::Parameters& query);
// The text that the signature covers. headers: the request's, of which `srh` may name some.
[[nodiscard]] std::string sas_string_to_sign(const SasToken& sas, const Target& target,
                                             const gateway::Parameters& query,
                                             const http::Headers& headers = {});
// Derives a user delegation key from the account key.
[[nodiscard]] std::string delegation_key(std::string_view account_key,
                                         const gateway::Parameters& signed_key);

// Checks that the SAS is valid now and for this client's connection. Returns Azure's error if not.
[[nodiscard]] Status check_sas(const SasToken& sas, const http::RequestHead& head,
                               io::WallTime now);

// "2026-12-24", "2026-12-24T10:00Z" and all that codec::parse_iso8601 takes.
[[nodiscard]] std::optional<io::WallTime> parse_sas_time(std::string_view text);

}  // namespace strata::azure
