// Checks SAS scope and maps Azure requests to S3 actions and condition keys.
#include "objstore/api/azure/call/permission.h"

#include <utility>

#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/protocol.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/api/azure/call/container_state.h"
#include "objstore/api/azure/call/copy_source.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

char type_of(Level level) noexcept {
  if (level == Level::kService) return 's';
  return level == Level::kContainer ? 'c' : 'o';
}

bool is_about_root(const OperationInfo& operation) noexcept {
  return operation.level == Level::kContainer && operation.selector.starts_with("?action");
}

// The only container operations that a container SAS allows: listing, finding by tags, and those
// on the root directory.
bool is_about_contents(const OperationInfo& operation) noexcept {
  return operation.sas_permissions == "l" || operation.sas_permissions == "f" ||
         is_about_root(operation);
}

// Checks that the scope of the SAS covers the request's resource.
Status check_resource(const Call& call, const SasToken& sas) {
  if (sas.kind == SasToken::Kind::kAccount) {
    if (call.query.get("ss").find('b') == std::string_view::npos) {
      return refuse(code::kServiceMismatch);
    }
    // Listing blobs is a container operation, like every other one that names no blob.
    if (sas.types.find(type_of(call.operation.level)) == std::string::npos) {
      return refuse(code::kResourceTypeMismatch);
    }
    return {};
  }
  if (call.operation.level == Level::kService) return refuse(code::kPermissionMismatch);
  const bool of_blob = sas.resource.starts_with('b');
  if (of_blob && call.operation.level != Level::kBlob && !is_about_root(call.operation)) {
    return refuse(code::kAuthorizationFailure);
  }
  if (call.operation.level == Level::kContainer && !is_about_contents(call.operation)) {
    return refuse(code::kAuthorizationFailure);
  }
  // The signature names the snapshot or version itself, and does not reach the current blob.
  if (of_blob && sas.resource != "b" && !call.operation.of_version()) {
    return refuse(code::kPermissionMismatch);
  }
  if (sas.resource == "bs" && !call.query.has("snapshot")) {
    return refuse(code::kPermissionMismatch);
  }
  if (sas.resource == "bv" && !call.query.has("versionid")) {
    return refuse(code::kPermissionMismatch);
  }
  return {};
}

// Adds only parameters that the operation applies: an ignored one must not satisfy a policy.
void add_listing_terms(const Call& call, api::ConditionValues& terms) {
  const gateway::Parameters& query = call.query;
  const OperationInfo& row = call.operation;
  if (row.kind != gateway::OperationKind::kList || row.level != Level::kContainer) return;
  if (row.comp == "list") {
    for (const char* key : {"prefix", "delimiter"}) terms.add(key, query.find(key));
  } else if (row.of_data_lake) {
    const std::string directory = clean_path(query.get("directory"));
    terms.values.set("prefix", directory.empty() ? directory : directory + "/");
    const Result<bool> recursive = query.flag("recursive");
    if (recursive.ok() && !*recursive) terms.values.set("delimiter", "/");
  } else {
    return;
  }
  terms.add("max-keys", query.find("maxresults"));
}

// A read ignores these headers. A write applies or refuses them.
void add_written_terms(const http::Headers& headers, api::ConditionValues& terms) {
  if (Result<object::Tags> tags = parse_tags_header(headers); tags.ok())
    terms.tags = std::move(*tags);
  if (object::Extras extras; apply_protection_headers(headers, extras).ok()) {
    const std::string* const hold = headers.find("x-ms-legal-hold");
    if (hold != nullptr) extras.legal_hold = ascii_iequals(*hold, "true");
    terms.add_protection(extras.retention, extras.legal_hold);
  }
}

void add_blob_terms(const Call& call, api::ConditionValues& terms) {
  const http::Headers& headers = call.headers();
  const OperationInfo& row = call.operation;
  if (!headers.get("if-match").empty()) terms.add("if-match", headers.find("if-match"));
  // On a write, "*" is the only value that S3 accepts and the only one that prevents an overwrite.
  const std::string_view none_match = headers.get("if-none-match");
  if (row.reads() || (none_match == "*" && !row.is(Trait::kIgnoresNoneMatchAny))) {
    terms.add("if-none-match", headers.find("if-none-match"));
  }
  if (!row.reads()) add_written_terms(headers, terms);
  const bool takes_key =
      row.method != "DELETE" && is_one_of(row.comp, {"", "metadata", "properties", "snapshot"});
  if (takes_key && headers.find("x-ms-encryption-key") != nullptr) {
    terms.values.set("x-amz-server-side-encryption-customer-algorithm", "AES256");
  }
  if (row.selector.starts_with("x-ms-copy-source")) {
    terms.values.set("x-amz-copy-source", name_of_source(call));
  }
  const bool writes = !row.reads() && row.method != "DELETE";
  terms.values.set("objectcreationoperation", writes && row.comp != "block" ? "true" : "false");
  const bool takes_tier = !row.of_data_lake && writes &&
                          (row.comp.empty() || row.comp == "blocklist" || row.comp == "tier") &&
                          parse_blob_type(headers.get("x-ms-blob-type")) != BlobType::kAppend;
  object::Attributes requested;
  BlobState state;
  const std::string_view tier = headers.get("x-ms-access-tier");
  if (takes_tier && !tier.empty() && apply_tier(tier, {}, requested, state).ok()) {
    terms.values.set("x-amz-storage-class",
                     requested.storage_class.empty() ? "STANDARD" : requested.storage_class);
  }
}

// A SAS has no signing time, and its start time is often backdated.
io::WallTime time_of_sas(const Call& call) {
  return io::signer_now(call.service.clock, {}, call.query.get("sig"));
}

api::ConditionValues terms_of(const Call& call) {
  api::ConditionValues terms;
  add_listing_terms(call, terms);
  if (call.operation.level == Level::kBlob) add_blob_terms(call, terms);
  if (call.identity.sas) {
    terms.add_url_age(call.identity.sas->start, time_of_sas(call));
  } else if (!call.identity.caller.is_anonymous()) {
    terms.values.set("authtype", "REST-HEADER");
  }
  return terms;
}

Error denied(const access::Caller& caller, const bucket_config::BucketRules& rules,
             std::string_view /*action*/) {
  if (!caller.is_anonymous()) return refuse(code::kAuthorizationFailure);
  // As on Azure, the error does not reveal whether the resource exists.
  return refuse(rules.access->is_plain() ? code::kNoAuthentication : "ResourceNotFound");
}

// Headers that need an extra action, because they change or reveal data that it guards.
struct ActionOfHeader {
  std::string_view field;
  std::string_view action;
};
constexpr ActionOfHeader kActionsOfHeaders[] = {
    {"x-ms-tags", "s3:PutObjectTagging"},
    {"x-ms-immutability-policy-until-date", "s3:PutObjectRetention"},
    {"x-ms-legal-hold", "s3:PutObjectLegalHold"},
    {"x-ms-blob-if-match", "s3:GetObject"},
    {"x-ms-if-tags", "s3:GetObjectTagging"}};

}  // namespace

api::Requester requester_of(const Call& call) {
  return {call.service,
          call.identity.caller,
          gateway::request_info_of(call.head),
          [&call] { return terms_of(call); },
          denied,
          nullptr,
          "azure.denied"};
}

Status authorize_sas(const Call& call) {
  if (!call.identity.sas) return {};
  SasToken sas = *call.identity.sas;
  TRY(check_resource(call, sas));
  if (!sas.identifier.empty()) TRY(apply_stored_policy(call.bucket, sas));
  TRY(check_sas(sas, call.head, time_of_sas(call)));
  const bool allowed =
      sas.permissions.find_first_of(call.operation.sas_permissions) != std::string::npos;
  if (!allowed) return refuse(code::kPermissionMismatch);
  if (!sas.agent.empty() && !call.operation.is(Trait::kChecksAgent)) {
    return not_supported(std::string(call.operation.name) + " by a signature with suoid");
  }
  return {};
}

bool sas_allows(const Call& call, char letter) {
  if (!call.identity.sas) return true;
  SasToken sas = *call.identity.sas;
  if (!sas.identifier.empty() && !apply_stored_policy(call.bucket, sas).ok()) return false;
  return sas.permissions.find(letter) != std::string::npos;
}

Status authorize_overwrite(const Call& call) {
  return sas_allows(call, 'w') ? Status() : refuse("UnauthorizedBlobOverwrite");
}

async::Task<Status> require(const Call& call, std::string_view action,
                            const object::VersionName& blob, const api::ConditionValues* stated) {
  return api::require(requester_of(call), {call.rules, action, blob.key, blob.version_id, stated});
}

Status require_of_version(const Call& call, std::string_view action,
                          const object::ObjectInfo& version) {
  return api::require_of(requester_of(call), {call.rules, action, version.key, version.version_id},
                         &version.extras);
}

Status require_of_container(const Call& call, std::string_view action) {
  const std::string name = bucket_of_container(call.target.container);
  return api::require_of(requester_of(call), {call.rules, action, {}, {}, nullptr, name}, nullptr);
}

Status require_of_bucket(const Call& call, std::string_view action,
                         const object::BucketInfo& bucket) {
  TRY_ASSIGN(const bucket_config::BucketRules rules, call.service.rules->rules_of(bucket));
  return api::require_of(requester_of(call), {rules, action}, nullptr);
}

async::Task<Status> admit(const Call& call) {
  CO_TRY(authorize_sas(call));
  const OperationInfo& row = call.operation;
  if (row.is(Trait::kAnyLevel)) co_return Status();
  if (row.level != Level::kBlob) {
    co_return row.is(Trait::kAuthorizesItself) ? Status() : require_of_container(call, row.action);
  }
  const api::Requester requester = requester_of(call);
  if (api::owns(requester, call.rules)) co_return Status();
  CO_TRY_ASSIGN(const object::VersionName blob,
                row.of_version() ? named_version(call) : call.current());
  if (!row.is(Trait::kAuthorizesItself)) CO_TRY(co_await require(call, row.action, blob));
  for (const ActionOfHeader& more : kActionsOfHeaders) {
    if (!call.headers().get(more.field).empty()) CO_TRY(co_await require(call, more.action, blob));
  }
  if (row.reads()) co_return Status();
  Status allowed =
      co_await api::require_match(requester, call.rules, blob.key, call.headers().find("if-match"));
  co_return allowed;
}

Error hide_missing(const Call& call, Error error) {
  if (error.code != Code::kNotFound || call.operation.level != Level::kBlob ||
      call.identity.caller.is_anonymous()) {
    return error;
  }
  TRY(require_of_container(call, "s3:ListBucket"));
  return error;
}

}  // namespace strata::azure
