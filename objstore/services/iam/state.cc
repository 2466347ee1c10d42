// Row keys, entity lookup, the index and change tracking.
#include "objstore/services/iam/state.h"

#include <fmt/format.h>

#include <tuple>

#include "common/base/check.h"
#include "common/base/parse.h"
#include "objstore/services/iam/aws_policies.h"

namespace strata::iam {

namespace {

constexpr char kAccountKind = 'a';
constexpr char kUserKind = 'u';
constexpr char kGroupKind = 'g';
constexpr char kRoleKind = 'r';
constexpr char kPolicyKind = 'p';
constexpr char kSessionKind = 's';

std::string key_of(char kind, std::string_view account, std::string_view name) {
  return fmt::format("{}/{}/{}", kind, account, ascii_lower(name));
}

template <typename Entity>
std::string row_of(const Entity& one) {
  if constexpr (std::same_as<Entity, Account>) return rows::account(one.id);
  if constexpr (std::same_as<Entity, User>) return rows::user(one.account, one.name);
  if constexpr (std::same_as<Entity, UserGroup>) return rows::group(one.account, one.name);
  if constexpr (std::same_as<Entity, Role>) return rows::role(one.account, one.name);
  if constexpr (std::same_as<Entity, ManagedPolicy>) return rows::policy(one.account, one.name);
  if constexpr (std::same_as<Entity, Session>) return rows::session(one.key.id);
}

std::string term(std::string_view kind, std::string_view value) {
  return fmt::format("{} {}\n", kind, value);
}

// The terms under which the index lists an entity.
template <typename Entity>
std::vector<std::string> terms_of([[maybe_unused]] const Entity& one) {
  std::vector<std::string> terms;
  if constexpr (std::same_as<Entity, Account>) terms = {term("key", one.root_key.id)};
  if constexpr (std::same_as<Entity, Session>) {
    terms = {term("key", one.key.id), term("holder", one.holder_id),
             term("expiry", fmt::format("{:020}", one.expires_ms)), term("opener", one.opener)};
    if (!one.parent.empty()) terms.push_back(term("parent", one.parent));
  }
  if constexpr (std::derived_from<Entity, Identity>) {
    for (const std::string& arn : one.attached) terms.push_back(term("policy", one.account + arn));
  }
  if constexpr (std::same_as<Entity, User>) {
    for (const AccessKey& key : one.keys) terms.push_back(term("key", key.id));
    for (const std::string& name : one.groups) {
      terms.push_back(term("group", rows::group(one.account, name)));
    }
  }
  return terms;
}

}  // namespace

namespace rows {
std::string account(std::string_view id) {
  return std::string(1, kAccountKind) + "/" + std::string(id);
}
std::string user(std::string_view account, std::string_view name) {
  return key_of(kUserKind, account, name);
}
std::string group(std::string_view account, std::string_view name) {
  return key_of(kGroupKind, account, name);
}
std::string role(std::string_view account, std::string_view name) {
  return key_of(kRoleKind, account, name);
}
std::string policy(std::string_view account, std::string_view name) {
  return key_of(kPolicyKind, account, name);
}
std::string session(std::string_view access_key) {
  return std::string(1, kSessionKind) + "/" + std::string(access_key);
}
}  // namespace rows

const Account* State::account(std::string_view id) const {
  return find_in(accounts, rows::account(id));
}
const User* State::user(std::string_view account, std::string_view name) const {
  return find_in(users, rows::user(account, name));
}
const UserGroup* State::group(std::string_view account, std::string_view name) const {
  return find_in(groups, rows::group(account, name));
}
const Role* State::role(std::string_view account, std::string_view name) const {
  return find_in(roles, rows::role(account, name));
}

const ManagedPolicy* State::policy_by_arn(std::string_view arn) const {
  if (const ManagedPolicy* aws = aws_policy(arn)) return aws;
  // arn:aws:iam::ACCOUNT:policy/PATH/NAME
  constexpr std::string_view kIam = "arn:aws:iam::";
  if (!arn.starts_with(kIam)) return nullptr;
  const size_t colon = arn.find(':', kIam.size());
  const size_t slash = arn.rfind('/');
  if (colon == std::string_view::npos || slash == std::string_view::npos) return nullptr;
  const ManagedPolicy* policy = find_in(
      policies, rows::policy(arn.substr(kIam.size(), colon - kIam.size()), arn.substr(slash + 1)));
  return policy != nullptr && policy_arn(*policy) == arn ? policy : nullptr;
}

bool State::key_is_taken(std::string_view access_key) const {
  return holders_of_key(access_key).size() != 0;
}

State::Found State::holders_of_key(std::string_view access_key) const {
  return index_.with_prefix(term("key", access_key));
}
State::Found State::attachments_of(const std::string& account, const std::string& arn) const {
  return index_.with_prefix(term("policy", account + arn));
}
State::Found State::members_of(std::string_view account, std::string_view group) const {
  return index_.with_prefix(term("group", rows::group(account, group)));
}
State::Found State::sessions_of(const Identity& holder) const {
  return index_.with_prefix(term("holder", holder.id));
}
State::Found State::sessions_opened_by(std::string_view opener) const {
  return index_.with_prefix(term("opener", opener));
}
State::Found State::sessions_chained_to(std::string_view parent) const {
  return index_.with_prefix(term("parent", parent));
}
State::Found State::sessions_by_expiry() const {
  return index_.with_prefix("expiry ");
}

template <typename Entity>
void State::set(const std::string& row_key, std::shared_ptr<const Entity> entity) {
  const auto tables = std::tie(accounts, users, groups, roles, policies, sessions);
  auto& table = std::get<Table<Entity>&>(tables);
  if (const Entity* const old = find_in(table, row_key)) {
    for (const std::string& one : terms_of(*old)) index_.erase(one + row_key);
  }
  if (entity == nullptr) return table.erase(row_key);
  for (const std::string& one : terms_of(*entity)) index_.put(one + row_key, row_key);
  table.put(row_key, std::move(entity));
}

template <typename Entity>
void State::put(Entity entity) {
  const std::string row_key = row_of(entity);
  changes_[row_key] = codec::encode_json(entity);
  set(row_key, std::make_shared<const Entity>(std::move(entity)));
}
template void State::put(Account);
template void State::put(User);
template void State::put(UserGroup);
template void State::put(Role);
template void State::put(ManagedPolicy);
template void State::put(Session);

std::vector<std::string> State::changed_rows() const {
  std::vector<std::string> keys;
  keys.reserve(changes_.size());
  for (const auto& change : changes_) keys.push_back(change.first);
  return keys;
}

void State::erase(const std::string& row_key) {
  changes_[row_key] = std::nullopt;
  CHECK(load(row_key, std::nullopt).ok());
}

template <typename Entity>
Status State::load_as(const std::string& row_key, std::optional<std::string_view> value) {
  std::shared_ptr<const Entity> entity;
  if (value) {
    Result<Entity> read = codec::decode_json<Entity>(*value, codec::kOwnJson);
    if (!read.ok()) return Error(Code::kCorrupt, "a row of the directory: " + read.error().message);
    entity = std::make_shared<const Entity>(std::move(*read));
  }
  set(row_key, std::move(entity));
  return {};
}

Status State::load(const std::string& row_key, std::optional<std::string_view> value) {
  switch (row_key.empty() ? '\0' : row_key.front()) {
    case kAccountKind:
      return load_as<Account>(row_key, value);
    case kUserKind:
      return load_as<User>(row_key, value);
    case kGroupKind:
      return load_as<UserGroup>(row_key, value);
    case kRoleKind:
      return load_as<Role>(row_key, value);
    case kPolicyKind:
      return load_as<ManagedPolicy>(row_key, value);
    case kSessionKind:
      return load_as<Session>(row_key, value);
    default:
      return Error(Code::kCorrupt, "a row of the directory has an unknown kind");
  }
}

}  // namespace strata::iam
