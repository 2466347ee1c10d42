// Chooses the root access key and secret.
//
// In this order: root_user and root_password from STRATA_ROOT_USER and STRATA_ROOT_PASSWORD or from
// the configuration file; MINIO_ROOT_USER and MINIO_ROOT_PASSWORD, then MINIO_ACCESS_KEY and
// MINIO_SECRET_KEY; AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY; and, only while no TCP listener
// leaves this machine, built-in pairs.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "strata/options/options.h"

namespace strata::app {

inline constexpr std::string_view kDevelopmentUser = "strata";
inline constexpr std::string_view kDevelopmentPassword = "strata-secret";

struct KeyPair {
  std::string user;
  std::string password;  // secret
};

struct Credentials {
  std::string user;
  std::string password;     // secret: printed only if built_in
  bool built_in = false;    // a development pair, which everybody knows
  std::string_view source;  // which names they came from, for the start-up lines
  // Further root keys: other servers' built-in pairs, or the AWS_* pair beside MinIO's older one.
  std::vector<KeyPair> others{};

  // Whether a secret is easy to guess: built in, or shorter than kPasswordBytesMin.
  [[nodiscard]] bool well_known() const;
  // Whether local Google or Azure clients act as the owner without a key: as the option says, or by
  // default if the pair is a built-in one, however it was set.
  [[nodiscard]] bool trusts(LocalClients clients) const;
};

// Whether any key is accepted, as on LocalStack. Needs the built-in pair, which implies local
// clients.
[[nodiscard]] bool any_key_is_owner(const ServeOptions& options, const Credentials& credentials);

// Whether a server that has no keys set accepts this pair.
[[nodiscard]] bool is_built_in_pair(Like like, const KeyPair& pair);

// The content of the file that the variable NAME_FILE names, else the variable NAME, else empty.
[[nodiscard]] Result<std::string> secret_variable(const std::string& name);

// kInvalidArgument if only one half of a pair is set or if it is unfit; kPermissionDenied if none
// is set, or a short one, and a listener can be reached from another machine. Messages never hold a
// secret.
[[nodiscard]] Result<Credentials> choose_credentials(
    const ServeOptions& options, const std::function<const char*(const char*)>& get_variable);

// The origins that may use buckets without CORS rules: the configured ones. By default any page may
// send signed requests; with well-known credentials only local pages, since anyone could sign.
[[nodiscard]] std::vector<std::string> web_origins(const ServeOptions& options,
                                                   const Credentials& credentials);

}  // namespace strata::app
