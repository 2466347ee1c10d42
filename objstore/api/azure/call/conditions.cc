// Evaluates conditional headers for blob reads and writes.
#include "objstore/api/azure/call/conditions.h"

#include <utility>

#include "common/base/codec/http_date.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/object/conditions.h"

namespace strata::azure {

namespace {

// Compares whole seconds. False without a date.
bool is_after(io::WallTime time, std::optional<io::WallTime> date) {
  return date && std::chrono::floor<std::chrono::seconds>(time) > *date;
}

Result<std::optional<io::WallTime>> date_header(const http::Headers& headers,
                                                const std::string& name) {
  const std::string* const value = headers.find(name);
  if (value == nullptr || value->empty()) return std::optional<io::WallTime>();
  const std::optional<io::WallTime> date = codec::parse_http_date(*value);
  if (!date) return bad_header(name);
  return date;
}

std::optional<std::string> text_header(const http::Headers& headers, const std::string& name) {
  const std::string* const value = headers.find(name);
  if (value == nullptr || value->empty()) return std::nullopt;
  return *value;
}

// Which kind of condition failed.
enum class Failure : uint8_t { kNone, kMatch, kNoneMatch };

// Azure evaluates a read as If-Match && If-Unmodified-Since && (If-None-Match ||
// If-Modified-Since). In a write, an entity tag overrides the date that it is paired with.
Failure find_failure(const BlobConditions& conditions, const object::ObjectInfo* info,
                     const BlobState& state, bool reads) {
  if (info == nullptr) return conditions.if_match ? Failure::kMatch : Failure::kNone;
  const std::string etag = etag_of(*info);
  if (conditions.if_match && !object::etag_list_matches(*conditions.if_match, etag, false)) {
    return Failure::kMatch;
  }
  const io::WallTime modified = modified_of(*info, state);
  if ((reads || !conditions.if_match) && is_after(modified, conditions.if_unmodified_since)) {
    return Failure::kMatch;
  }
  if (conditions.tags && !conditions.tags->holds(info->extras.tags)) return Failure::kMatch;
  const io::WallTime tiered = state.tier.empty() ? info->modified : state.tier_changed;
  if (is_after(tiered, conditions.if_tier_unmodified_since) ||
      (conditions.if_tier_modified_since && !is_after(tiered, conditions.if_tier_modified_since))) {
    return Failure::kMatch;
  }
  const bool newer = is_after(modified, conditions.if_modified_since);
  if (!conditions.if_none_match) {
    return newer || !conditions.if_modified_since ? Failure::kNone : Failure::kNoneMatch;
  }
  const bool differs = !object::etag_list_matches(*conditions.if_none_match, etag, true);
  return differs || (reads && newer) ? Failure::kNone : Failure::kNoneMatch;
}

// The state that a new version inherits from the blob it replaces.
BlobState successor_of(const BlobState& before) {
  BlobState state;
  state.lease = before.lease;
  state.created = before.created;
  return state;
}

}  // namespace

Result<BlobConditions> parse_conditions(const http::Headers& headers, std::string_view prefix) {
  const std::string head(prefix);
  BlobConditions conditions;
  conditions.if_match = text_header(headers, head + "if-match");
  conditions.if_none_match = text_header(headers, head + "if-none-match");
  TRY_ASSIGN(conditions.if_modified_since, date_header(headers, head + "if-modified-since"));
  TRY_ASSIGN(conditions.if_unmodified_since, date_header(headers, head + "if-unmodified-since"));
  const std::string of_tags = prefix.empty() ? "x-ms-if-tags" : head + "if-tags";
  if (const std::string* tags = headers.find(of_tags)) {
    TRY_ASSIGN(conditions.tags, parse_tag_condition(*tags, of_tags));
  }
  conditions.lease_id = headers.get(prefix.empty() ? "x-ms-lease-id" : head + "lease-id");
  return conditions;
}

Result<BlobConditions> parse_conditions(const Call& call) {
  const http::Headers& headers = call.headers();
  TRY_ASSIGN(BlobConditions conditions, parse_conditions(headers));
  // A previous version's record still holds the lease that the blob had then.
  if (!call.version.current) conditions.needs_lease = false;
  if (conditions.if_none_match == "*" && call.operation.is(Trait::kIgnoresNoneMatchAny)) {
    conditions.if_none_match.reset();
  }
  TRY_ASSIGN(conditions.if_tier_modified_since,
             date_header(headers, "x-ms-access-tier-if-modified-since"));
  TRY_ASSIGN(conditions.if_tier_unmodified_since,
             date_header(headers, "x-ms-access-tier-if-unmodified-since"));
  if (call.operation.comp != "tags") return conditions;
  // The operations on tags have their own names for the four HTTP conditions.
  TRY_ASSIGN(const BlobConditions own, parse_conditions(headers, "x-ms-blob-"));
  if (!conditions.if_match) conditions.if_match = own.if_match;
  if (!conditions.if_none_match) conditions.if_none_match = own.if_none_match;
  if (!conditions.if_modified_since) conditions.if_modified_since = own.if_modified_since;
  if (!conditions.if_unmodified_since) conditions.if_unmodified_since = own.if_unmodified_since;
  return conditions;
}

Status check_satisfiable(const Call& call) {
  const OperationInfo& row = call.operation;
  // Get Block List has no conditions on Azure.
  if (row.level != Level::kBlob || !row.reads() || row.comp == "blocklist") return {};
  return call.headers().get("if-none-match") == "*" ? refuse("UnsatisfiableCondition") : Status();
}

Status check_read(const BlobConditions& conditions, const object::ObjectInfo& info,
                  const BlobState& state, io::WallTime now) {
  TRY(check_lease_of_read(state.lease, conditions.lease_id, now, LeaseOf::kBlob));
  const Failure failure = find_failure(conditions, &info, state, true);
  if (failure == Failure::kMatch) return refuse(code::kConditionNotMet);
  if (failure == Failure::kNoneMatch) return Error(Code::kNotModified, "nothing newer");
  return {};
}

Status check_write(const BlobConditions& conditions, const object::ObjectInfo* info,
                   const BlobState& state, io::WallTime now, Change change) {
  const Failure failure = find_failure(conditions, info, state, false);
  if (change == Change::kNewVersion && failure == Failure::kNoneMatch &&
      conditions.if_none_match == "*") {
    return refuse(code::kBlobExists);
  }
  if (failure != Failure::kNone) return refuse(code::kConditionNotMet);
  if (!conditions.needs_lease && conditions.lease_id.empty()) return {};
  return check_lease(state.lease, conditions.lease_id, now, LeaseOf::kBlob);
}

object::Conditions conditions_of_change(BlobConditions conditions, io::WallTime now, Change change,
                                        StateEdit edit) {
  object::Conditions out;
  out.decide = [conditions = std::move(conditions), now, change, edit = std::move(edit)](
                   const object::ObjectInfo* info, object::Extras& next) -> Status {
    if (info == nullptr && change != Change::kNewVersion) return refuse(code::kBlobNotFound);
    BlobState before;
    if (info != nullptr) {
      TRY_ASSIGN(before, state_of(*info));
    }
    TRY(check_write(conditions, info, before, now, change));
    // A write clears a lease that has ended.
    if (!is_locked(state_of(before.lease, now))) before.lease = Lease();
    // Save the creation time, because appends and page writes advance `modified`.
    if (info != nullptr && !before.created) before.created = info->modified;
    BlobState state = change == Change::kNewVersion ? successor_of(before) : before;
    if (change != Change::kOfState) state.kept.reset();
    if (edit) TRY(edit(info, state));
    next.azure = encode(state);
    return {};
  };
  return out;
}

object::UpdateRequest update_request(const Call& call, object::VersionName name,
                                     BlobConditions conditions, StateEdit edit) {
  object::UpdateRequest update;
  update.cause = call.cause;
  update.name = std::move(name);
  update.conditions =
      conditions_of_change(std::move(conditions), call.now(), Change::kOfState, std::move(edit));
  update.edit = [](object::Attributes&, object::Extras&) { return Status(); };
  return update;
}

}  // namespace strata::azure
