// Derives S3 condition keys from a request, and authorizes its actions.
#include "objstore/api/s3/call/permission.h"

#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/protocol.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/call/versions.h"
#include "objstore/api/s3/request/amz_headers.h"
#include "objstore/api/s3/request/errors.h"

namespace strata::s3 {
namespace {

// The "s3:" condition keys whose value is the header of the same name.
constexpr std::string_view kHeaderKeys[] = {
    "x-amz-acl",
    "x-amz-bucket-namespace",
    "x-amz-content-sha256",
    "x-amz-copy-source",
    "x-amz-grant-full-control",
    "x-amz-grant-read",
    "x-amz-grant-read-acp",
    "x-amz-grant-write",
    "x-amz-grant-write-acp",
    "x-amz-object-ownership",
    "x-amz-server-side-encryption",
    "x-amz-server-side-encryption-aws-kms-key-id",
    "x-amz-server-side-encryption-customer-algorithm",
};

void add_signature_terms(const Call& call, api::ConditionValues& terms) {
  const Mechanism mechanism = call.request.mechanism();
  if (mechanism == Mechanism::kAnonymous) return;
  const bool version2 = mechanism == Mechanism::kHeaderV2 || mechanism == Mechanism::kQueryV2;
  terms.values.set("signatureversion", version2 ? "AWS" : "AWS4-HMAC-SHA256");
  terms.values.set("authtype", mechanism == Mechanism::kForm      ? "POST"
                               : mechanism == Mechanism::kQueryV2 ? "REST-QUERY-STRING"
                                                                  : "REST-HEADER");
  if (mechanism != Mechanism::kQuery) return;
  const auto signed_at = codec::parse_iso8601_basic(call.request.query().get("X-Amz-Date"));
  terms.add_url_age(signed_at, io::signer_now(call.service.clock, signed_at));
}

// Adds only parameters that the operation applies: an ignored one must not satisfy a policy.
void add_listing_terms(const Call& call, api::ConditionValues& terms) {
  const auto add = [&](const char* key) { terms.add(key, call.request.query().find(key)); };
  const std::string_view name = call.operation.name;
  const bool of_objects = has_word("ListObjects ListObjectsV2 ListObjectVersions", name);
  if (of_objects) add("max-keys");
  if (of_objects || name == "ListMultipartUploads") {
    add("prefix");
    add("delimiter");
  } else if (has_word("ListBuckets ListenBucketNotification", name)) {
    add("prefix");
  }
}

// Adds the headers that other operations ignore rather than refuse, where they apply.
void add_object_terms(const Call& call, api::ConditionValues& terms) {
  const auto add = [&](const char* key) { terms.add(key, call.request.headers().find(key)); };
  if (call.operation.level == Level::kObject) {
    add("if-match");
    add("if-none-match");
  }
  if (call.operation.action != "s3:PutObject") return;
  add("x-amz-metadata-directive");
  add("x-amz-storage-class");
  add("x-amz-website-redirect-location");
}

// The x-amz-* headers without those of other operations: an ignored one must not satisfy a policy.
http::Headers applied_headers(const Call& call) {
  http::Headers applied;
  for (const auto& [name, value] : call.request.headers().all()) {
    const AmzHeader* const header = find_amz_header(name);
    if (header != nullptr && header->is_for(call.operation.name)) applied.add(name, value);
  }
  return applied;
}

api::ConditionValues terms_of(const Call& call) {
  const http::Headers headers = applied_headers(call);
  const Query& query = call.request.query();
  api::ConditionValues terms;
  for (const std::string_view key : kHeaderKeys) terms.add(key, headers.find(key));
  add_listing_terms(call, terms);
  add_object_terms(call, terms);
  terms.add("versionid", query.find("versionId"));
  terms.add("object-lock-legal-hold", headers.find("x-amz-object-lock-legal-hold"));
  terms.add("object-lock-mode", headers.find("x-amz-object-lock-mode"));
  terms.add("object-lock-retain-until-date", headers.find("x-amz-object-lock-retain-until-date"));
  // As "bucket/key" however the client spelt it, so that no spelling evades a policy.
  if (const Result<CopySource> source = parse_copy_source(headers.get("x-amz-copy-source"));
      source.ok()) {
    terms.values.set("x-amz-copy-source", source->bucket + "/" + source->key);
  }
  if (const Result<Query> tags = Query::parse(headers.get("x-amz-tagging")); tags.ok()) {
    terms.tags = tags->all();
  }
  // Whether the request creates an object, as opposed to starting an upload or adding a part.
  const std::string_view making = query.has("uploadId") ? "POST" : "PUT";
  const bool creates = call.request.form() != nullptr || call.request.head().method == making;
  terms.values.set("objectcreationoperation", creates ? "true" : "false");
  add_signature_terms(call, terms);
  terms.pays = ascii_iequals(headers.get("x-amz-request-payer"), "requester");
  return terms;
}

bool may_list(const Call& call, const BucketRules& rules) {
  return api::require_of(requester_of(call), {rules, "s3:ListBucket"}, nullptr).ok();
}

// A missing object has no ACL to grant the read. A caller with list permission learns that it is
// missing, unless a policy explicitly denies the read.
Status require_of_missing(const Call& call, const api::AccessQuery& access_query) {
  TRY_ASSIGN(const access::Decision decision,
             api::decide(requester_of(call), access_query, nullptr));
  if (decision.allowed) return {};
  if (!decision.policy.empty() || !may_list(call, call.rules)) return access_denied();
  if (access_query.version) {
    return Error(Code::kNotFound, object::reason::kNoSuchVersion,
                 "The specified version does not exist.");
  }
  return Error(Code::kNotFound, object::reason::kNoSuchKey, "The specified key does not exist.");
}

}  // namespace

api::Requester requester_of(const Call& call) {
  api::Requester requester{call.service, call.request.caller(),
                           gateway::request_info_of(call.request.head()),
                           [&call] { return terms_of(call); }};
  requester.request_info.region = call.request.signed_region();
  return requester;
}

async::Task<Status> authorize_action(const Call& call, const api::ConditionValues* stated) {
  const VerifiedRequest& request = call.request;
  const api::Requester requester = requester_of(call);
  if (api::owns(requester, call.rules)) co_return Status();
  api::AccessQuery access_query{call.rules, call.operation.action, request.key(), {},
                                stated,     request.bucket()};
  const std::string* const version = request.query().find("versionId");
  if (version != nullptr && call.operation.level == Level::kObject) access_query.version = *version;
  CO_TRY_ASSIGN(const std::optional<object::Extras> found,
                co_await api::look_up(requester, access_query));
  const object::Extras* const object = found ? &*found : nullptr;
  if (!found && !request.key().empty() &&
      access::needs_object(*call.rules.access, access_query.action)) {
    CO_TRY(require_of_missing(call, access_query));
  }
  CO_TRY(api::require_of(requester, access_query, object));
  if (!call.operation.is(Trait::kReadsToo)) co_return Status();
  // Reading an object's attributes also requires permission to read the object.
  access_query.action = "s3:GetObject";
  co_return api::require_of(requester, access_query, object);
}

Status require(const Call& call, std::string_view action, std::string_view key,
               const object::Extras* object) {
  return api::require_of(requester_of(call),
                         {call.rules, action, key, {}, nullptr, call.request.bucket()}, object);
}

async::Task<Result<std::vector<object::BucketInfo>>> buckets_to_list(const Call& call) {
  CO_TRY_ASSIGN(const access::Decision all,
                api::decide(requester_of(call), {call.rules, call.operation.action}, nullptr));
  const bool asked = call.service.list_usable_buckets ||
                     call.request.headers().find("x-strata-list-buckets") != nullptr;
  const bool anonymous = call.request.caller().kind == access::CallerKind::kAnonymous;
  // An explicit Deny still applies.
  if (!all.allowed && (!asked || anonymous || !all.policy.empty())) co_return access_denied();
  CO_TRY_ASSIGN(std::vector<object::BucketInfo> buckets,
                co_await call.service.store.list_buckets());
  if (all.allowed) co_return std::move(buckets);
  std::vector<object::BucketInfo> usable;
  for (object::BucketInfo& bucket : buckets) {
    CO_TRY_ASSIGN(const BucketRules rules, call.service.rules->rules_of(bucket));
    if (may_list(call, rules) ||
        api::require_of(requester_of(call), {rules, "s3:GetBucketLocation"}, nullptr).ok()) {
      usable.push_back(std::move(bucket));
    }
  }
  if (usable.empty()) co_return access_denied();
  co_return std::move(usable);
}

async::Task<Result<api::Bucket>> require_source(const Call& call, const CopySource& source) {
  CO_TRY_ASSIGN(api::Bucket found, co_await call.service.find_bucket(source.bucket));
  const std::string* expected = call.request.headers().find("x-amz-source-expected-bucket-owner");
  if (expected != nullptr && *expected != found.rules.owner) co_return access_denied();
  const api::Requester requester = requester_of(call);
  const api::AccessQuery read{found.rules, "s3:GetObject", source.key, source.version_id};
  CO_TRY(co_await api::require(requester, read));
  CO_TRY(check_version_kept(found.info, source.version_id ? &*source.version_id : nullptr));
  co_return std::move(found);
}

async::Task<Status> require_match(const Call& call, const object::Conditions& conditions,
                                  const std::string& key) {
  return api::require_match(requester_of(call), call.rules, key,
                            conditions.if_match ? &*conditions.if_match : nullptr);
}

async::Task<Status> check_conditions_now(const Call& call) {
  const VerifiedRequest& request = call.request;
  CO_TRY_ASSIGN(const object::Conditions conditions, write_conditions(request.headers()));
  CO_TRY(co_await require_match(call, conditions, request.key()));
  Status holds = co_await call.service.check_now(request.bucket(), request.key(), conditions);
  co_return holds;
}

Error source_error(const Call& call, const BucketRules& source, Error error) {
  if (error.reason == object::reason::kIsDeleteMarker) {
    return invalid_request(
        "The source of a copy request may not specifically refer to a delete marker by version "
        "id.");
  }
  if (error.reason != object::reason::kNoSuchKey && error.reason != object::reason::kDeleted) {
    return error;
  }
  return may_list(call, source) ? error : access_denied();
}

bool is_missing_object(const Result<Response>& response) noexcept {
  const auto missing = [](const Error& error) {
    return error.reason == object::reason::kNoSuchKey || error.reason == object::reason::kDeleted;
  };
  if (!response.ok()) return missing(response.error());
  return response->error && missing(*response->error);
}

}  // namespace strata::s3
