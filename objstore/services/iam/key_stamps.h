// Key stamps tie sessions to the access key that opened them.
//
// A key's stamp is a digest of its secret, its holder and how often its sessions were ended. A
// session keeps the stamp that the key had, and is valid only while the key still has it. So the
// rule holds wherever the key changes: here, on a peer, or in the options of the next start.
//
// Thread rule: pure.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "objstore/services/iam/state.h"

namespace strata::iam {

// The owner account from the server's options. Neither it nor these keys are stored.
struct OwnerKey {
  std::string account;
  std::string access_key;
  std::string secret;
  // Further access keys of the owner, with their secrets.
  std::vector<std::pair<std::string, std::string>> others{};

  // Null unless the key is one of these.
  [[nodiscard]] const std::string* secret_of(std::string_view key) const;
};

// The entry of User::generations that counts for all keys. It is nobody's key.
inline constexpr const char* kEveryKey = "";

// Empty if the key is unknown or inactive, or is that of a session which has lost its opener.
[[nodiscard]] std::string stamp_of(const State& state, const OwnerKey& owner,
                                   std::string_view access_key);

// Records in a session, which has its key, the stamp of the key that opened it.
void bind_to_stamp(Session& session, std::string_view stamp);

// False if the key that opened the session has another stamp by now.
[[nodiscard]] bool has_opener(const State& state, const OwnerKey& owner, const Session& session);

// Gives a stored permanent key a stamp that it never had. Does nothing for other keys.
void next_generation(State& draft, std::string_view access_key);

// Removes the sessions that a permanent key opened, and those without a recorded opener that it
// may have opened. holder_id: the user's id, or the account for a key of its root.
void erase_sessions_of_key(State& draft, std::string_view access_key, std::string_view holder_id);

// Completes an edit: removes the sessions of the keys and sessions that it ended. They do not
// return when the key is enabled again or gets its old secret back.
void end_dependent_sessions(const State& before, State& draft, const OwnerKey& owner);

}  // namespace strata::iam
