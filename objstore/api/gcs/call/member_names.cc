// Looks up a user by email address or by its local part.
#include "objstore/api/gcs/call/member_names.h"

namespace strata::gcs {

const iam::User* find_member(const iam::State& state, const std::string& account,
                             const std::string& email) {
  const iam::User* const whole = state.user(account, email);
  return whole != nullptr ? whole : state.user(account, email.substr(0, email.find('@')));
}

}  // namespace strata::gcs
