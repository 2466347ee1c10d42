// Federated users: sessions that GetFederationToken makes of a user or a root, under a name of
// their own. They have the CallerKind of their creator, whose ARN is in Principal::role_arn.
//
// Thread rule: pure.
#pragma once

#include <string>

#include "common/auth/access/principal.h"

namespace strata::access {

[[nodiscard]] inline std::string federated_arn(const std::string& account,
                                               const std::string& name) {
  return "arn:aws:sts::" + account + ":federated-user/" + name;
}

[[nodiscard]] inline bool is_federated(const Principal& who) noexcept {
  return who.kind != CallerKind::kRole && who.arn.starts_with("arn:aws:sts::");
}

}  // namespace strata::access
