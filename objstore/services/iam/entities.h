// IAM entity types: accounts, users, groups, roles, managed policies and sessions. Each is plain
// data, stored as JSON in one row. Every member is required but the tags, which older rows lack,
// and those that are left out when empty. Limits are IAM's where it has them.
// Source: IAM user guide, "IAM and STS quotas".
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/auth/access/policy.h"
#include "common/base/codec/json_fields.h"

namespace strata::iam {

inline constexpr size_t kAccountsMax = 1000;
inline constexpr size_t kUsersMax = 5000;  // per account, like those below
inline constexpr size_t kGroupsMax = 300;
inline constexpr size_t kRolesMax = 1000;
inline constexpr size_t kPoliciesMax = 1500;
inline constexpr size_t kKeysOfUserMax = 2;
inline constexpr size_t kGroupsOfUserMax = 10;
inline constexpr size_t kAttachedMax = 10;
inline constexpr size_t kPolicyVersionsMax = 5;
inline constexpr size_t kSessionsMax = 10'000;  // live ones, of all accounts
inline constexpr size_t kManagedPolicyBytesMax = 6144;
inline constexpr size_t kUserInlineBytesMax = 2048;  // total of a user's inline policies
inline constexpr size_t kGroupInlineBytesMax = 5120;
inline constexpr size_t kRoleInlineBytesMax = 10'240;
inline constexpr size_t kPathBytesMax = 512;
inline constexpr size_t kDescriptionBytesMax = 1000;

// Key and value, in the order given; no key twice, whatever its case (tags.h).
using Tags = std::vector<std::pair<std::string, std::string>>;

// A policy's text and its parsed form.
struct Document {
  std::string text;
  std::shared_ptr<const access::Policy> policy;
};

// kInvalidArgument/kMalformedPolicy unless the text is a policy of that kind.
[[nodiscard]] Result<Document> read_document(std::string_view text, access::PolicyKind kind);

// A document is stored as its text.
template <access::PolicyKind kKind>
struct DocumentCodec : codec::JsonCodec<std::string> {
  static Status read(const codec::JsonInput& in, Document& document) {
    TRY(JsonCodec::read(in, document.text));
    TRY_ASSIGN(document, read_document(document.text, kKind));
    return {};
  }
  static void write(const Document& document, nlohmann::json& out) {
    JsonCodec::write(document.text, out);
  }
};

// Tags are stored as [[key, value], ...].
struct TagsCodec : codec::JsonCodec<std::vector<std::vector<std::string>>> {
  static Status read(const codec::JsonInput& in, Tags& tags);
  static void write(const Tags& tags, nlohmann::json& out);
};

}  // namespace strata::iam

template <>
struct strata::codec::JsonCodec<strata::iam::Document>
    : strata::iam::DocumentCodec<strata::access::PolicyKind::kIdentity> {};

namespace strata::iam {

struct AccessKey {
  std::string id;
  std::string secret;  // never logged, sent once when it is made
  bool active = true;
  int64_t created_ms = 0;
  uint64_t generation = 0;  // grows whenever the sessions that it opened end
  // The rest is for MinIO's service accounts.
  std::optional<Document> policy{};  // restricts the holder's rights, as a session's does
  int64_t expires_ms = 0;            // 0: never
  std::string name{};
  std::string description{};

  [[nodiscard]] bool has_limits() const noexcept { return policy || expires_ms != 0; }
  JSON_FIELDS(AccessKey, required(id), required(secret), required(active), required(created_ms),
              omit_empty(generation), policy, omit_empty(expires_ms), omit_empty(name),
              omit_empty(description))
};

// Stores a key with limits as inactive for older releases, which would ignore the limits.
struct KeysCodec : codec::JsonCodec<std::vector<AccessKey>> {
  static Status read(const codec::JsonInput& in, std::vector<AccessKey>& keys);
  static void write(const std::vector<AccessKey>& keys, nlohmann::json& out);
};

struct Account {
  std::string id;  // twelve digits
  std::string name;
  std::string canonical_id;  // 64 hex digits
  AccessKey root_key;
  int64_t created_ms = 0;
  JSON_FIELDS(Account, required(id), required(name), required(canonical_id), required(root_key),
              required(created_ms))
};

// The common part of users, groups and roles: a name and policies.
struct Identity {
  std::string account;
  std::string name;
  std::string path = "/";
  std::string id;  // "AIDA...", "AGPA...", "AROA..."
  int64_t created_ms = 0;
  std::map<std::string, Document> inline_policies;  // by name
  std::set<std::string> attached;                   // ARNs of managed policies
  JSON_FIELDS(Identity, required(account), required(name), required(path), required(id),
              required(created_ms), required(named("inline", inline_policies)), required(attached))
};

struct User : Identity {
  Tags tags;
  std::vector<AccessKey> keys;
  std::set<std::string> groups;  // names, in lower case
  // Only in the owner's kRootKeysUser: AccessKey::generation for the keys of the server's options.
  std::map<std::string, uint64_t> generations;
  JSON_FIELDS(User, flat<Identity>(*this), via<TagsCodec>(tags), required(via<KeysCodec>(keys)),
              required(groups), omit_empty(generations))
};

// Keys that a root creates for itself belong to a hidden user under this pseudo-account, so that
// user listings omit them.
[[nodiscard]] std::string account_of_root_keys(std::string_view account);  // "ID:root"
// The account of such a user; empty for any other.
[[nodiscard]] std::string_view account_of_root(const User& user) noexcept;
inline constexpr const char* kRootKeysUser = "root";

struct UserGroup : Identity {};

struct Role : Identity {
  Tags tags;
  Document trust;
  std::string description;
  uint32_t session_seconds_max = 3600;
  JSON_FIELDS(Role, flat<Identity>(*this), via<TagsCodec>(tags),
              required(via<DocumentCodec<access::PolicyKind::kTrust>>(trust)),
              required(description), required(session_seconds_max))
};

struct PolicyVersion {
  uint32_t number = 1;  // "v1"
  Document document;
  int64_t created_ms = 0;
  JSON_FIELDS(PolicyVersion, required(number), required(document), required(created_ms))
};

struct ManagedPolicy {
  std::string account;
  std::string name;
  std::string path = "/";
  std::string id;  // "ANPA..."
  std::string description;
  int64_t created_ms = 0;
  int64_t updated_ms = 0;
  uint32_t default_version = 1;
  uint32_t last_version = 1;            // numbers are not used again
  std::vector<PolicyVersion> versions;  // ascending
  Tags tags;
  [[nodiscard]] const PolicyVersion* find(uint32_t number) const noexcept;
  JSON_FIELDS(ManagedPolicy, required(account), required(name), required(path), required(id),
              required(description), required(created_ms), required(updated_ms),
              required(default_version), required(last_version), required(versions),
              via<TagsCodec>(tags))
};

struct Session {
  AccessKey key;
  std::string token;
  std::string account;
  std::string role;                // its name; empty: of a user or the root
  std::string user;                // its name; empty with no role: of the root
  std::string holder_id;           // AROA... or AIDA...; tells a recreated name apart
  std::string name;                // RoleSessionName; without a role: of a federated user
  std::vector<Document> policies;  // session policies, which restrict its rights
  bool narrowed = false;
  Tags tags;  // the role's and those that were passed
  int64_t expires_ms = 0;
  // The permanent key that opened it, or the first session of its chain. Empty where that is not
  // known, as in rows of 0.2.0.
  std::string opener;
  std::string opener_stamp;  // key_stamps.h; without an opener, of the owner's key or empty
  std::string parent;        // the temporary key that opened it, if any
  std::string revoke_type;   // MinIO's TokenRevokeType
  JSON_FIELDS(Session, required(key), required(token), required(account), required(role),
              required(user), required(holder_id), required(name), required(policies),
              required(narrowed), via<TagsCodec>(tags), required(expires_ms), omit_empty(opener),
              omit_empty(opener_stamp), omit_empty(parent), omit_empty(revoke_type))
};

[[nodiscard]] std::string user_arn(const User& user);
[[nodiscard]] std::string group_arn(const UserGroup& group);
[[nodiscard]] std::string role_arn(const Role& role);
[[nodiscard]] std::string policy_arn(const ManagedPolicy& policy);

}  // namespace strata::iam
