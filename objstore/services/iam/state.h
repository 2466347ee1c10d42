// State: a snapshot of the IAM directory, or a draft of the next one.
//
// A published state is immutable. A change copies it (in constant time), edits the copy,
// and publishes the copy once its rows are durable.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/persistent_map.h"
#include "common/base/result.h"
#include "objstore/services/iam/entities.h"

namespace strata::iam {

// Entities by row key, in order.
template <typename Entity>
using Table = PersistentMap<std::shared_ptr<const Entity>>;

// Null if there is no such row.
template <typename Entity>
[[nodiscard]] const Entity* find_in(const Table<Entity>& table, std::string_view row_key) {
  const auto* const found = table.find(row_key);
  return found == nullptr ? nullptr : found->get();
}

// The keys of rows: a letter for the kind, the account, the name in lower case, separated by '/'.
namespace rows {
[[nodiscard]] std::string account(std::string_view id);
[[nodiscard]] std::string user(std::string_view account, std::string_view name);
[[nodiscard]] std::string group(std::string_view account, std::string_view name);
[[nodiscard]] std::string role(std::string_view account, std::string_view name);
[[nodiscard]] std::string policy(std::string_view account, std::string_view name);
[[nodiscard]] std::string session(std::string_view access_key);
}  // namespace rows

class State {
 public:
  // Change them only through put() and erase(), which keep the index.
  Table<Account> accounts;
  Table<User> users;
  Table<UserGroup> groups;
  Table<Role> roles;
  Table<ManagedPolicy> policies;
  Table<Session> sessions;

  [[nodiscard]] const Account* account(std::string_view id) const;
  [[nodiscard]] const User* user(std::string_view account, std::string_view name) const;
  [[nodiscard]] const UserGroup* group(std::string_view account, std::string_view name) const;
  [[nodiscard]] const Role* role(std::string_view account, std::string_view name) const;
  // Finds a customer managed or AWS managed policy.
  [[nodiscard]] const ManagedPolicy* policy_by_arn(std::string_view arn) const;
  // "" is nobody's key.
  [[nodiscard]] bool key_is_taken(std::string_view access_key) const;

  // Look-ups in the index. The value of each entry is a row key.
  using Found = PersistentMap<std::string>::Range;
  [[nodiscard]] Found holders_of_key(std::string_view access_key) const;
  // The account's groups, roles and users that the policy is attached to.
  [[nodiscard]] Found attachments_of(const std::string& account, const std::string& arn) const;
  [[nodiscard]] Found members_of(std::string_view account, std::string_view group) const;
  [[nodiscard]] Found sessions_of(const Identity& holder) const;
  [[nodiscard]] Found sessions_opened_by(std::string_view opener) const;
  [[nodiscard]] Found sessions_chained_to(std::string_view parent) const;
  [[nodiscard]] Found sessions_by_expiry() const;

  // Edits of a draft. put() replaces the entity of the same row key.
  template <typename Entity>
  void put(Entity entity);
  void erase(const std::string& row_key);

  // Takes over a stored row; nullopt: it was deleted. kCorrupt if it cannot be understood: a partly
  // readable directory is never served, because a lost Deny would grant access.
  [[nodiscard]] Status load(const std::string& row_key, std::optional<std::string_view> value);

  // The rows edited since the copy was made: the value to write, or nullopt to delete.
  using Changes = std::map<std::string, std::optional<std::string>>;
  [[nodiscard]] Changes take_changes() { return std::exchange(changes_, {}); }
  [[nodiscard]] std::vector<std::string> changed_rows() const;

 private:
  template <typename Entity>
  void set(const std::string& row_key, std::shared_ptr<const Entity> entity);
  template <typename Entity>
  [[nodiscard]] Status load_as(const std::string& row_key, std::optional<std::string_view> value);

  PersistentMap<std::string> index_;  // a term followed by a row key, to that row key
  Changes changes_;
};

// The entities of one account, in the order of their names.
template <typename Entity>
[[nodiscard]] std::vector<const Entity*> of_account(const Table<Entity>& table,
                                                    const std::string& prefix) {
  std::vector<const Entity*> found;
  for (const auto& [row, entity] : table.with_prefix(prefix)) found.push_back(entity.get());
  return found;
}

}  // namespace strata::iam
