// ApiCall: a parsed IAM or STS call, and helpers shared by the operations.
//
// Operations are plain functions of a State; mutating ones edit a draft. They know nothing of HTTP:
// query_api.h dispatches and authorizes them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/auth/access/caller.h"
#include "common/auth/access/global_context.h"
#include "common/base/codec/xml.h"
#include "common/base/random.h"
#include "common/base/result.h"
#include "common/gateway/aws_query.h"
#include "common/runtime/io/clock.h"
#include "objstore/services/iam/state.h"

namespace strata::iam {

// IAM's and STS's own error codes; each is the reason of an Error.
namespace code {
inline constexpr std::string_view kAccessDenied = "AccessDenied";
inline constexpr std::string_view kDeleteConflict = "DeleteConflict";
inline constexpr std::string_view kEntityAlreadyExists = "EntityAlreadyExists";
inline constexpr std::string_view kInvalidAction = "InvalidAction";
inline constexpr std::string_view kInvalidInput = "InvalidInput";
inline constexpr std::string_view kLimitExceeded = "LimitExceeded";
inline constexpr std::string_view kMalformedPolicyDocument = "MalformedPolicyDocument";
inline constexpr std::string_view kNoSuchEntity = "NoSuchEntity";
inline constexpr std::string_view kPackedPolicyTooLarge = "PackedPolicyTooLarge";
inline constexpr std::string_view kValidationError = "ValidationError";
}  // namespace code

using Parameters = gateway::Form;

// Which parameter names the operation's target.
enum class Target : uint8_t {
  kAccount,
  kUser,
  kUserOrCaller,
  kGroup,
  kRole,
  kPolicy,
  kNewPolicy,
  kRoleArn
};

struct ApiCall {
  const Parameters& parameters;
  const access::Caller& caller;
  const access::RequestInfo& request_info;
  io::WallTime now;
  RandomSource& random;  // cryptographically secure
  const State& state;    // the draft itself, in a mutating operation
  State* draft;          // null in a read-only operation
  codec::XmlWriter& xml;
  // MinIO's AssumeRole: the root may call it, and an unknown role gives the caller's own rights.
  bool any_role = false;
  bool strict = true;                        // also refuse harmless mistakes, as AWS does
  std::chrono::milliseconds clock_offset{};  // how far `now` is ahead of the caller's clock
  Target target = Target::kAccount;

  [[nodiscard]] const std::string& account() const noexcept { return caller.account; }
  [[nodiscard]] int64_t now_ms() const noexcept { return now.time_since_epoch().count(); }
  [[nodiscard]] const std::string* find(std::string_view name) const {
    return parameters.get(name);
  }
  // A required parameter. ValidationError if it is absent or too long.
  [[nodiscard]] Result<std::string> need(std::string_view name, size_t bytes_max) const;
  // A name of a user, role, group or policy. ValidationError unless is_name().
  [[nodiscard]] Result<std::string> need_name(std::string_view parameter, size_t bytes_max) const;
  // The parameter Path, "/" where it is absent.
  [[nodiscard]] Result<std::string> path(std::string_view parameter = "Path") const;
};

// One page of a listing: everything after Marker, at most MaxItems.
struct Page {
  size_t begin = 0;
  size_t end = 0;
  bool truncated = false;
};
// `names`: of all items, ascending. ValidationError for a bad Marker or MaxItems.
[[nodiscard]] Result<Page> page_of(const ApiCall& call, const std::vector<std::string>& names);
// The two halves of page_of(), for items in another order. No marker is an empty one.
[[nodiscard]] Result<std::string> marker_of(const ApiCall& call);
[[nodiscard]] Result<Page> page_from(const ApiCall& call, size_t begin, size_t items);
// IsTruncated and Marker.
void write_page_end(const ApiCall& call, const Page& page, const std::vector<std::string>& names);

// Writes the requested page of `items` in `element`. They ascend by name_of(item).
template <typename Item, typename NameOf, typename Write>
[[nodiscard]] Status write_page(const ApiCall& call, std::string_view element,
                                const std::vector<Item>& items, NameOf name_of, Write write) {
  std::vector<std::string> names;
  names.reserve(items.size());
  for (const Item& item : items) names.push_back(name_of(item));
  TRY_ASSIGN(const Page page, page_of(call, names));
  call.xml.open(element);
  for (size_t i = page.begin; i < page.end; ++i) write(items[i]);
  call.xml.close();
  write_page_end(call, page, names);
  return {};
}
[[nodiscard]] std::string lower_name(const Identity* identity);

// Like write_page(), for a few items in any order. The marker names the items on both sides of the
// page's end, so either may be removed. If both are, the listing starts again.
template <typename Items, typename NameOf, typename Write>
[[nodiscard]] Status write_unsorted_page(const ApiCall& call, std::string_view element,
                                         const Items& items, NameOf name_of, Write write) {
  TRY_ASSIGN(const std::string marker, marker_of(call));
  std::optional<size_t> at_next;
  size_t after_last = 0;
  std::vector<std::string> markers;
  for (size_t i = 0; i < items.size(); ++i) {
    const std::string name = name_of(items[i]);
    if (marker.starts_with(name + '\n')) after_last = i + 1;
    if (marker.ends_with('\n' + name)) at_next = i;
    if (i > 0) markers.back() += name;
    markers.push_back(name + '\n');
  }
  TRY_ASSIGN(const Page page, page_from(call, at_next.value_or(after_last), items.size()));
  call.xml.open(element);
  for (size_t i = page.begin; i < page.end; ++i) write(items[i]);
  call.xml.close();
  write_page_end(call, page, markers);
  return {};
}

// The entities with the prefix of row keys whose path begins with the parameter PathPrefix.
template <typename Entity>
[[nodiscard]] std::vector<const Entity*> under_path(const ApiCall& call, const Table<Entity>& table,
                                                    const std::string& prefix) {
  std::vector<const Entity*> found = of_account(table, prefix);
  const std::string_view path = call.parameters.text("PathPrefix");
  std::erase_if(found, [path](const Entity* one) { return !one->path.starts_with(path); });
  return found;
}

// Whether it has 1 to bytes_max of [A-Za-z0-9+=,.@_-].
[[nodiscard]] bool is_name(std::string_view text, size_t bytes_max);

[[nodiscard]] Error error(std::string_view code, std::string text);
[[nodiscard]] Error already_exists(const std::string& what, const std::string& name);
[[nodiscard]] Error no_such(std::string_view what, std::string_view name);

[[nodiscard]] std::string iso_time(int64_t time_ms);
// A prefix such as "AIDA", followed by `letters` unguessable letters or digits.
[[nodiscard]] std::string random_id(RandomSource& random, std::string_view prefix,
                                    size_t letters = 17);
// An unused access key: "AKIA" or "ASIA" followed by 16 characters.
[[nodiscard]] AccessKey make_key(const State& state, RandomSource& random, std::string_view prefix,
                                 int64_t now_ms);

// The members that every new user, group, role and policy has. parameter: the one that names it.
template <typename Entity>
[[nodiscard]] Result<Entity> new_entity(const ApiCall& call, std::string_view parameter,
                                        size_t name_bytes_max, std::string_view id_prefix) {
  Entity entity;
  entity.account = call.account();
  TRY_ASSIGN(entity.name, call.need_name(parameter, name_bytes_max));
  TRY_ASSIGN(entity.path, call.path());
  entity.id = random_id(call.random, id_prefix);
  entity.created_ms = call.now_ms();
  return entity;
}

// Look up the entities that the parameters name. NoSuchEntity if missing.
[[nodiscard]] Result<User> need_user(const ApiCall& call);
// UserName, or, where it is absent, the user who calls.
[[nodiscard]] Result<User> need_user_or_caller(const ApiCall& call);
[[nodiscard]] Result<UserGroup> need_group(const ApiCall& call);
[[nodiscard]] Result<Role> need_role(const ApiCall& call);
[[nodiscard]] Result<ManagedPolicy> need_policy(const ApiCall& call);

inline constexpr size_t kUserNameBytesMax = 64;
inline constexpr size_t kGroupNameBytesMax = 128;
inline constexpr size_t kRoleNameBytesMax = 64;
inline constexpr size_t kPolicyNameBytesMax = 128;
inline constexpr size_t kArnBytesMax = 2048;
inline constexpr size_t kListItemsMax = 100;  // of a list parameter

// A policy document of a parameter; MalformedPolicyDocument or LimitExceeded.
[[nodiscard]] Result<Document> need_document(const ApiCall& call, std::string_view parameter,
                                             access::PolicyKind kind, size_t bytes_max);

}  // namespace strata::iam
