// Maps GCS requests to S3 actions and condition keys.
#include "objstore/api/gcs/call/permission.h"

#include <utility>

#include "common/base/codec/text.h"
#include "common/base/strings.h"
#include "common/gateway/protocol.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/gcs/call/access_lists.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/call/writing.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

namespace {

void add_proof_terms(const Call& call, api::ConditionValues& terms) {
  const Identity& identity = call.identity;
  if (identity.caller.is_anonymous()) return;
  terms.values.set("signatureversion", identity.version_2 ? "AWS" : "AWS4-HMAC-SHA256");
  terms.values.set("authtype", identity.proof == Identity::Proof::kForm ? "POST" : "REST-HEADER");
  if (identity.proof == Identity::Proof::kUrl) {
    terms.add_url_age(identity.signed_at, io::signer_now(call.service.clock, identity.signed_at,
                                                         call.query.get("Signature")));
  }
  terms.values.set("x-amz-content-sha256",
                   identity.body_sha256 ? codec::to_hex(std::string_view(*identity.body_sha256))
                                        : "UNSIGNED-PAYLOAD");
}

bool is_about_an_object(const OperationInfo& row) {
  return is_one_of(row.action,
                   {"s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:GetObjectAcl",
                    "s3:PutObjectAcl", "s3:AbortMultipartUpload", "s3:ListMultipartUploadParts"});
}

void add_precondition_terms(const Call& call, api::ConditionValues& terms) {
  const http::Headers& headers = call.head.headers;
  const Result<object::Conditions> numbers = generation_conditions(call);
  if (numbers.ok() && numbers->if_generation) {
    const uint64_t generation = *numbers->if_generation;
    terms.values.set(generation == 0 ? "if-none-match" : "if-match",
                     generation == 0 ? "*" : std::to_string(generation));
  }
  terms.add("if-match", headers.find("if-match"));
  // On a write, "*" is the only value that S3 accepts and the only one that prevents an overwrite.
  if (call.operation.method == "GET" || headers.get("if-none-match") == "*")
    terms.add("if-none-match", headers.find("if-none-match"));
}

// Libraries repeat an upload's settings in each of its requests, so they count for an abort too.
void add_encryption_terms(const Call& call, api::ConditionValues& terms) {
  const OperationInfo& row = call.operation;
  const bool deletes =
      (row.method == "DELETE" || row.selector == "delete") && row.action == "s3:DeleteObject";
  if (deletes || row.action.ends_with("Acl")) return;
  terms.add("x-amz-server-side-encryption-customer-algorithm",
            call.head.headers.find("x-goog-encryption-algorithm"));
  if (row.method != "GET") add_kms_terms(kms_key_of(call, {}), terms);
}

// Only what the operation applies: a parameter that it ignores must not satisfy a policy.
api::ConditionValues terms_of(const Call& call) {
  const OperationInfo& row = call.operation;
  api::ConditionValues terms;
  // The empty pattern is the XML API's list of buckets.
  if (row.kind == gateway::OperationKind::kList && !row.pattern.empty()) {
    const bool xml = call.operation.surface == Surface::kXml;
    terms.add("prefix", call.query.find("prefix"));
    terms.add("delimiter", call.query.find("delimiter"));
    // In the JSON API, 0 means the maximum.
    const Result<std::optional<uint64_t>> most = call.query.number(xml ? "max-keys" : "maxResults");
    if (most.ok() && *most && (xml || **most > 0))
      terms.values.set("max-keys", std::to_string(**most));
  }
  if (row.pattern == "b/*/storageLayout") terms.add("prefix", call.query.find("prefix"));
  if (is_about_an_object(row)) {
    add_precondition_terms(call, terms);
    add_encryption_terms(call, terms);
  }
  const bool piece = row.selector == "uploads" ||
                     (row.selector == "uploadId" && row.kind == gateway::OperationKind::kPart);
  terms.values.set("objectcreationoperation",
                   piece || call.operation.method == "GET" ? "false" : "true");
  add_proof_terms(call, terms);
  return terms;
}

}  // namespace

Error refused(const access::Caller& caller, std::string_view action) {
  const std::string what = std::string(action) + " on the resource (or it may not exist).";
  if (caller.is_anonymous()) {
    return {Code::kUnauthenticated, code::kRequired,
            "Anonymous caller does not have permission for " + what};
  }
  return {Code::kPermissionDenied, code::kForbidden,
          caller.principal->arn + " does not have permission for " + what};
}

const iam::User* find_member(const iam::State& state, const std::string& account,
                             const std::string& email) {
  const iam::User* const whole = state.user(account, email);
  return whole != nullptr ? whole : state.user(account, email.substr(0, email.find('@')));
}

api::Requester requester_of(const Call& call) {
  api::Requester requester{call.service, call.caller, gateway::request_info_of(call.head),
                           [&call] { return terms_of(call); }};
  requester.denied = [](const access::Caller& caller, const bucket_config::BucketRules& /*rules*/,
                        std::string_view action) { return refused(caller, action); };
  requester.denied_event = "gcs.denied";
  return requester;
}

async::Task<Status> require(const Call& call, std::string_view action, const std::string& key,
                            std::optional<uint64_t> generation,
                            const api::ConditionValues* stated) {
  const api::Requester requester = requester_of(call);
  if (api::owns(requester, call.rules)) co_return Status();
  api::AccessQuery access_query{call.rules, action, key, {}, stated};
  if (!generation) co_return co_await api::require(requester, access_query);
  object::ObjectStore& store = call.service.store;
  object::VersionName name{call.bucket_name, key, {}};
  Result<object::ObjectInfo> info = co_await store.describe(std::move(name));
  if (!info.ok() || info->delete_marker || info->generation != *generation) {
    info = co_await store.find_generation(call.bucket_name, key, *generation);
  } else if (action != "s3:DeleteObject" &&
             api::require_of(requester, access_query, &info->extras).ok()) {
    co_return Status();
  }
  if (!info.ok() && info.error().code == Code::kNotFound) {
    object::SoftDeletedName removed{call.bucket_name, key, *generation};
    info = co_await store.find_soft_deleted(std::move(removed));
  }
  if (!info.ok() && info.error().code != Code::kNotFound) co_return std::move(info).error();
  access_query.version = info.ok() ? info->version_id : std::to_string(*generation);
  co_return api::require_of(requester, access_query, info.ok() ? &info->extras : nullptr);
}

Status require_of_bucket(const Call& call, std::string_view action, std::string_view predefined,
                         std::string_view new_bucket) {
  api::ConditionValues stated;
  if (!predefined.empty()) stated.values.set("x-amz-acl", std::string(canned_name(predefined)));
  if (!new_bucket.empty()) stated.add("locationconstraint", &call.service.region);
  return api::require_of(requester_of(call), {call.rules, action, {}, {}, &stated, new_bucket},
                         nullptr);
}

Error missing_error(const Call& call, const std::string& key, Error error) {
  if (error.code != Code::kNotFound || error.reason == object::reason::kNoSuchBucket) return error;
  TRY(require_of_bucket(call, "s3:ListBucket"));
  return {Code::kNotFound, object::reason::kNoSuchKey,
          "No such object: " + call.bucket_name + "/" + key};
}

}  // namespace strata::gcs
