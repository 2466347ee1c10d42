// Computes key stamps, and removes the sessions of keys that have ended.
#include "objstore/services/iam/key_stamps.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"

namespace strata::iam {
namespace {

struct HeldKey {
  const AccessKey* key;
  std::string_view holder_id;
};

// The permanent keys in a row.
std::vector<HeldKey> keys_in_row(const State& state, std::string_view row) {
  std::vector<HeldKey> keys;
  if (const Account* const account = find_in(state.accounts, row)) {
    keys.push_back({&account->root_key, account->id});
  } else if (const User* const user = find_in(state.users, row)) {
    for (const AccessKey& key : user->keys) keys.push_back({&key, user->id});
  }
  return keys;
}

uint64_t owner_generation(const State& state, const OwnerKey& owner, std::string_view entry) {
  const User* const root = state.user(account_of_root_keys(owner.account), kRootKeysUser);
  if (root == nullptr) return 0;
  const auto found = root->generations.find(std::string(entry));
  return found == root->generations.end() ? 0 : found->second;
}

std::string stamp_of_held(const State& state, const OwnerKey& owner, HeldKey held) {
  const AccessKey& key = *held.key;
  if (!key.active) return {};
  std::string text =
      fmt::format("{}\n{}\n{}\n{}\n{}\n{}", key.id, held.holder_id, key.created_ms, key.generation,
                  owner_generation(state, owner, kEveryKey), key.secret);
  // Sessions that were opened under other limits end.
  if (key.has_limits()) {
    text += fmt::format("\n{}\n{}", key.expires_ms, key.policy ? key.policy->text : "");
  }
  return codec::to_hex(digest::sha256(as_bytes(text)));
}

std::string stamp_of_permanent(const State& state, const OwnerKey& owner,
                               std::string_view access_key) {
  if (const std::string* const secret = owner.secret_of(access_key)) {
    const AccessKey key{.id = std::string(access_key),
                        .secret = *secret,
                        .generation = owner_generation(state, owner, access_key)};
    return stamp_of_held(state, owner, {&key, owner.account});
  }
  for (const auto& [entry, row] : state.holders_of_key(access_key)) {
    for (const HeldKey held : keys_in_row(state, row)) {
      if (held.key->id == access_key) return stamp_of_held(state, owner, held);
    }
  }
  return {};
}

// The salt, then a digest of salt and stamp: no table of common secrets fits all rows.
std::string salted(std::string_view salt, std::string_view stamp) {
  const std::string mac = digest::hmac_sha256(as_bytes(salt), as_bytes(stamp));
  return fmt::format("{}:{}", salt, codec::to_hex(std::string_view(mac)));
}

}  // namespace

const std::string* OwnerKey::secret_of(std::string_view key) const {
  if (key == access_key) return &secret;
  const std::string* found = nullptr;
  for (const auto& other : others) {
    if (other.first == key) found = &other.second;
  }
  return found;
}

std::string stamp_of(const State& state, const OwnerKey& owner, std::string_view access_key) {
  const Session* const session = find_in(state.sessions, rows::session(access_key));
  if (session == nullptr || owner.secret_of(access_key) != nullptr) {
    return stamp_of_permanent(state, owner, access_key);
  }
  if (!has_opener(state, owner, *session)) return {};
  return stamp_of_held(state, owner, {&session->key, session->holder_id});
}

void bind_to_stamp(Session& session, std::string_view stamp) {
  session.opener_stamp = salted(session.key.id, stamp);
}

bool has_opener(const State& state, const OwnerKey& owner, const Session& session) {
  if (session.opener_stamp.empty()) return true;
  const std::string& key = session.opener.empty() ? owner.access_key : session.opener;
  const std::string stamp = stamp_of_permanent(state, owner, key);
  const std::string_view kept = session.opener_stamp;
  return !stamp.empty() && salted(kept.substr(0, kept.find(':')), stamp) == kept;
}

void next_generation(State& draft, std::string_view access_key) {
  for (const auto& [entry, row] : draft.holders_of_key(access_key)) {
    if (const Account* const stored = find_in(draft.accounts, row)) {
      Account account = *stored;
      ++account.root_key.generation;
      draft.put(std::move(account));
    } else if (const User* const holder = find_in(draft.users, row)) {
      User user = *holder;
      ++std::ranges::find(user.keys, access_key, &AccessKey::id)->generation;
      draft.put(std::move(user));
    }
  }
}

void erase_sessions_of_key(State& draft, std::string_view access_key, std::string_view holder_id) {
  for (const auto& [entry, row] : draft.sessions_opened_by(access_key)) draft.erase(row);
  for (const auto& [entry, row] : draft.sessions_opened_by("")) {
    const Session& session = *find_in(draft.sessions, row);
    // A key of any account may have assumed a role.
    if (!session.role.empty() || session.holder_id == holder_id) draft.erase(row);
  }
}

void end_dependent_sessions(const State& before, State& draft, const OwnerKey& owner) {
  for (const std::string& row : draft.changed_rows()) {
    for (const HeldKey held : keys_in_row(before, row)) {
      const std::string& key = held.key->id;
      const std::string stamp = stamp_of_permanent(before, owner, key);
      if (stamp.empty() || stamp == stamp_of_permanent(draft, owner, key)) continue;
      next_generation(draft, key);
      erase_sessions_of_key(draft, key, held.holder_id);
    }
  }
  std::vector<std::string> left = draft.changed_rows();
  while (!left.empty()) {
    const std::string row = std::move(left.back());
    left.pop_back();
    const Session* const session = find_in(before.sessions, row);
    if (session == nullptr || find_in(draft.sessions, row) != nullptr) continue;
    for (const auto& [entry, chained] : draft.sessions_chained_to(session->key.id)) {
      draft.erase(chained);
      left.push_back(chained);
    }
  }
}

}  // namespace strata::iam
