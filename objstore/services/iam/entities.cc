// Builds entity ARNs, reads documents and tags, and looks up policy versions.
#include "objstore/services/iam/entities.h"

namespace strata::iam {

namespace {

constexpr std::string_view kOfRoot = ":root";

struct StoredKey {
  AccessKey key;
  bool active_with_limits = false;
  JSON_FIELDS(StoredKey, flat<AccessKey>(key), omit_empty(active_with_limits))
};

std::string arn(const std::string& account, std::string_view type, const std::string& path,
                const std::string& name) {
  std::string text = "arn:aws:iam::" + account + ":";
  text += type;
  return text + path + name;
}

}  // namespace

Result<Document> read_document(std::string_view text, access::PolicyKind kind) {
  TRY_ASSIGN(access::Policy policy, access::parse_policy(text, kind));
  return Document{std::string(text), std::make_shared<const access::Policy>(std::move(policy))};
}

Status TagsCodec::read(const codec::JsonInput& in, Tags& tags) {
  std::vector<std::vector<std::string>> pairs;
  TRY(JsonCodec::read(in, pairs));
  for (const auto& pair : pairs) {
    if (pair.size() != 2) return in.must_be("a list of pairs");
    tags.emplace_back(pair[0], pair[1]);
  }
  return {};
}

void TagsCodec::write(const Tags& tags, nlohmann::json& out) {
  std::vector<std::vector<std::string>> pairs;
  for (const auto& [key, value] : tags) pairs.push_back({key, value});
  JsonCodec::write(pairs, out);
}

Status KeysCodec::read(const codec::JsonInput& in, std::vector<AccessKey>& keys) {
  std::vector<StoredKey> stored;
  TRY(codec::JsonCodec<std::vector<StoredKey>>::read(in, stored));
  for (StoredKey& one : stored) {
    one.key.active |= one.active_with_limits;
    keys.push_back(std::move(one.key));
  }
  return {};
}

void KeysCodec::write(const std::vector<AccessKey>& keys, nlohmann::json& out) {
  std::vector<StoredKey> stored;
  for (const AccessKey& key : keys) {
    stored.push_back({key, key.active && key.has_limits()});
    stored.back().key.active = key.active && !key.has_limits();
  }
  codec::JsonCodec<std::vector<StoredKey>>::write(stored, out);
}

const PolicyVersion* ManagedPolicy::find(uint32_t number) const noexcept {
  for (const PolicyVersion& version : versions) {
    if (version.number == number) return &version;
  }
  return nullptr;
}

std::string account_of_root_keys(std::string_view account) {
  return std::string(account) + std::string(kOfRoot);
}

std::string_view account_of_root(const User& user) noexcept {
  std::string_view account = user.account;
  if (!account.ends_with(kOfRoot)) return {};
  account.remove_suffix(kOfRoot.size());
  return account;
}

std::string user_arn(const User& user) {
  return arn(user.account, "user", user.path, user.name);
}
std::string group_arn(const UserGroup& group) {
  return arn(group.account, "group", group.path, group.name);
}
std::string role_arn(const Role& role) {
  return arn(role.account, "role", role.path, role.name);
}
std::string policy_arn(const ManagedPolicy& policy) {
  return arn(policy.account, "policy", policy.path, policy.name);
}

}  // namespace strata::iam
