// GceCall: body members, resource links, authorization, and the operations of mutations.
#include "blockdev/api/gce/gce_call.h"

#include <fmt/format.h>

#include "blockdev/api/gce/gce_errors.h"
#include "blockdev/api/gce/gce_methods.h"
#include "blockdev/api/gce/gce_names.h"
#include "blockdev/api/resources/cloud_access.h"
#include "common/auth/access/owner.h"
#include "common/base/codec/http_date.h"
#include "common/base/codec/json.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

constexpr size_t kTextMax = 4096;

std::string field_of(const char* member) {
  return std::string("resource.") + member;
}

const json* member_of(const json& body, const char* name) {
  const auto found = body.find(name);
  return found == body.end() || found->is_null() ? nullptr : &*found;
}

// setLabels replaces all labels, so it is judged as EC2's calls that make the same change.
Status may_relabel(const GceCall& call, const std::string& arn, const CloudTags& old) {
  TRY_ASSIGN(CloudTags added, call.labels());
  CloudTags removed = old;
  std::erase_if(removed, [&](const auto& tag) { return added.contains(tag.first); });
  std::erase_if(added, [&](const auto& tag) {
    const auto found = old.find(tag.first);
    return found != old.end() && found->second == tag.second;
  });
  const auto check = [&](std::string_view action, const CloudTags& changed) {
    return check_cloud_access(call.caller, call.connection, action, arn, {&old, &changed, {}});
  };
  if (removed.empty() || !added.empty()) TRY(check("ec2:CreateTags", added));
  return removed.empty() ? Status() : check("ec2:DeleteTags", removed);
}

}  // namespace

std::string gce_time(int64_t time_ms) {
  return codec::format_iso8601(codec::Time(std::chrono::milliseconds(time_ms)));
}

std::string GceCall::path_zone() const {
  return method.path.starts_with("zones/") ? names.front() : std::string();
}

Result<std::string> GceCall::text(const char* member) const {
  const json* const found = member_of(body, member);
  if (found == nullptr) return std::string();
  if (!found->is_string()) return gce_invalid(field_of(member), "", "A text is expected.");
  const auto& value = found->get_ref<const std::string&>();
  if (value.size() > kTextMax) return gce_invalid(field_of(member), value, "It is too long.");
  return value;
}

Result<std::string> GceCall::need(const char* member) const {
  TRY_ASSIGN(std::string value, text(member));
  if (!value.empty()) return value;
  return gce_error(gce::kRequired, "Required field '" + field_of(member) + "' not specified");
}

Result<std::optional<uint64_t>> GceCall::number(const char* member) const {
  const json* const found = member_of(body, member);
  if (found == nullptr) return std::optional<uint64_t>();
  std::optional<uint64_t> value;
  if (found->is_string()) value = gateway::parse_long(found->get_ref<const std::string&>());
  if (found->is_number_integer() && *found >= 0) value = found->get<uint64_t>();
  if (value && *value <= INT32_MAX) return value;
  return gce_invalid(field_of(member), codec::dump_json(*found), "A number is expected.");
}

Result<CloudTags> GceCall::labels() const {
  CloudTags out;
  const json* const found = member_of(body, "labels");
  if (found == nullptr) return out;
  Error wrong = gce_invalid("resource.labels", "", "An object with texts is expected.");
  if (!found->is_object()) return wrong;
  for (const auto& [key, value] : found->items()) {
    if (!value.is_string()) return wrong;
    out[key] = value.get<std::string>();
  }
  return out;
}

std::string GceCall::digest() const {
  std::string all(method.name);
  for (const std::string& name : names) all.append("/").append(codec::uri_encode(name, true));
  for (const auto& [name, value] : query.all()) {
    if (name == "requestId") continue;
    all.append("&").append(codec::uri_encode(name, true)).append("=");
    all.append(codec::uri_encode(value, true));
  }
  all.append("#").append(project).append("#").append(codec::dump_json(body));
  return codec::to_hex(digest::sha256(as_bytes(all)));
}

std::string GceCall::path(std::string_view zone, std::string_view kind,
                          std::string_view name) const {
  const std::string scope = zone.empty() ? "global" : "zones/" + std::string(zone);
  return fmt::format("projects/{}/{}/{}/{}", project, scope, kind, name);
}

std::string GceCall::link(std::string_view path) const {
  return address + std::string(kGcePrefix) + std::string(path);
}

Status GceCall::may(std::string_view kind, std::string_view id, const CloudTags* tags,
                    const CloudTags* new_tags) const {
  // The account's owner needs no policy check.
  if (access::is_owner(*caller.principal, caller.account)) return {};
  ConditionKeys info;
  info.tags = tags;
  info.new_tags = new_tags;
  const std::string arn = kind == "*" ? "*" : cloud_arn(deps.region, account(), kind, id);
  if (method.action == "ec2:CreateTags" && tags != nullptr) return may_relabel(*this, arn, *tags);
  TRY(check_cloud_access(caller, connection, method.action, arn, info));
  if (new_tags == nullptr || new_tags->empty() || tags != nullptr) return {};
  return check_cloud_access(caller, connection, "ec2:CreateTags", arn, info);
}

Result<CloudTags> GceCall::may_create(std::string_view kind) const {
  TRY_ASSIGN(CloudTags out, labels());
  TRY(check_labels(out, {}));
  TRY(may(kind, "", nullptr, &out));
  return out;
}

json GceCall::changed(const std::string& target, uint64_t number,
                      const std::string& snapshot) const {
  const int64_t now = disks().now_ms();
  const std::string_view type = method.name.substr(method.name.find('.') + 1);
  const GceOperation made = deps.operations.add({.type = std::string(type),
                                                 .account = account(),
                                                 .user = caller.principal->arn,
                                                 .project = project,
                                                 .zone = path_zone(),
                                                 .target = target,
                                                 .target_id = number,
                                                 .snapshot = snapshot,
                                                 .request = std::string(query.get("requestId")),
                                                 .digest = digest(),
                                                 .begun_ms = now,
                                                 .ended_ms = snapshot.empty() ? now : 0});
  return awaited_json(*this, made, kGceSnapshotWait);
}

}  // namespace strata::cloud
