// Which access key and secret the server's owner has.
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

namespace strata::roof {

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
  // Good for the same: other servers' built-in pairs, or the AWS_* pair beside MinIO's older one.
  std::vector<KeyPair> others{};

  // Whether somebody who was told nothing could guess them.
  [[nodiscard]] bool well_known() const;
  // Whether Google's or Azure's clients on this machine are the owner without a key of their own:
  // as the option says, else where the pair is a built-in one, however it was set.
  [[nodiscard]] bool trusts(LocalClients clients) const;
};

// As on LocalStack no secret counts; the built-in pair says that only this machine can ask.
[[nodiscard]] bool any_key_is_owner(const ServeOptions& options, const Credentials& credentials);

// The content of the file that the variable NAME_FILE names, else the variable NAME, else empty.
[[nodiscard]] Result<std::string> secret_variable(const std::string& name);

// kInvalidArgument if only one half of a pair is set or if it is unfit; kPermissionDenied if none
// is set, or a short one, and a listener can be reached from another machine. Messages never hold a
// secret.
[[nodiscard]] Result<Credentials> choose_credentials(
    const ServeOptions& options, const std::function<const char*(const char*)>& get_variable);

// The origins of web pages that may use buckets without CORS rules: those that were given. Where
// none were, every page may try what it has a signature for; but with credentials that everybody
// knows only pages of this machine, for any other could sign too.
[[nodiscard]] std::vector<std::string> web_origins(const ServeOptions& options,
                                                   const Credentials& credentials);

}  // namespace strata::roof
