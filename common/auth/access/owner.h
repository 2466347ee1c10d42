// Tests whether a principal owns an account. Every owner privilege that bypasses policies uses this
// check.
//
// Thread rule: pure.
#pragma once

#include <string_view>

#include "common/auth/access/principal.h"

namespace strata::access {

// Whether this is the account's root with all its rights: by a key of the root, or by a session
// that no policy narrows. A narrowed session, and so every federated user, has its creator's kind
// and account, and is not the owner.
[[nodiscard]] inline bool is_owner(const Principal& who, std::string_view account) noexcept {
  return who.kind == CallerKind::kRoot && !who.narrowed && who.account == account;
}

}  // namespace strata::access
