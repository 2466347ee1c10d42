#include "objstore/s3/call/permission.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/access/authorize.h"
#include "common/base/check.h"
#include "common/base/log.h"
#include "objstore/rules/decision.h"
#include "objstore/s3/call/request_context.h"
#include "objstore/s3/call/versions.h"
#include "objstore/s3/request/errors.h"

namespace strata::s3 {

namespace {

using rules::versioned;

// Who asks, of what, in which circumstances.
struct Inquiry {
  const Service& service;
  const VerifiedRequest& request;
  const BucketRules& rules;
  access::Resource resource;
  const object::Extras* object = nullptr;
  const Stated& stated;
};

const Stated kNothingStated;

Result<access::Decision> decide(const Inquiry& inquiry, std::string_view action) {
  const access::Caller& caller = inquiry.request.caller();
  const BucketRules& rules = inquiry.rules;
  const bool of_bucket = !rules.name.empty();
  if (!action.empty() && of_bucket && access::owner_decides(caller, rules.owner, *rules.access)) {
    access::Decision yes;
    yes.allowed = true;
    return yes;
  }
  access::RequestFacts facts = facts_of(inquiry.request.head(), inquiry.request.parsed().peer());
  facts.now_ms = inquiry.service.clock.wall_now().time_since_epoch().count();
  const std::string& signed_region = inquiry.request.signed_region();
  facts.region = signed_region.empty() ? inquiry.service.region : signed_region;
  if (of_bucket) facts.resource_account = rules.owner;
  const RequestContext context(asked_by(inquiry.request), facts,
                               inquiry.object == nullptr ? nullptr : &inquiry.object->tags,
                               inquiry.stated);
  const rules::Question question{caller, rules, inquiry.resource, inquiry.object};
  TRY_ASSIGN(access::Decision decision, rules::decide(question, action, context));
  if (!decision.allowed && log::enabled(log::Level::kDebug)) {
    log::debug("s3.denied", {{"action", action}, {"why", decision.explain()}});
  }
  return decision;
}

Status demand(const Inquiry& inquiry, std::string_view action) {
  TRY_ASSIGN(const access::Decision decision, decide(inquiry, action));
  if (decision.allowed) return {};
  return access_denied();
}

bool allows(const Inquiry& inquiry, std::string_view action) {
  const Result<access::Decision> decision = decide(inquiry, action);
  return decision.ok() && decision->allowed;
}

// An object that is not there has no access control list to be read by. Who may list the bucket
// learns that it is missing, unless a policy denies the very read.
Status demand_of_missing(const Inquiry& inquiry, std::string_view action, bool names_version) {
  TRY_ASSIGN(const access::Decision decision, decide(inquiry, action));
  if (decision.allowed) return {};
  Inquiry listing = inquiry;
  listing.resource.key = {};
  if (!decision.policy.empty() || !allows(listing, "s3:ListBucket")) return access_denied();
  if (names_version) {
    return Error(Code::kNotFound, object::reason::kNoSuchVersion,
                 "The specified version does not exist.");
  }
  return Error(Code::kNotFound, object::reason::kNoSuchKey, "The specified key does not exist.");
}

}  // namespace

Error access_denied() {
  return {Code::kPermissionDenied, code::kAccessDenied, "Access Denied"};
}

async::Task<Result<FoundBucket>> find_bucket(Service& service, std::string name) {
  FoundBucket found;
  CO_TRY_ASSIGN(found.info, co_await service.store.bucket(std::move(name)));
  CO_TRY_ASSIGN(found.rules, service.rules.rules_of(found.info));
  co_return std::move(found);
}

async::Task<Status> admit_action(Service& service, const OperationInfo& operation,
                                 const VerifiedRequest& request, const BucketRules& rules) {
  Status admitted = co_await admit_stated(service, operation, request, rules, kNothingStated);
  co_return std::move(admitted);
}

async::Task<Status> admit_stated(Service& service, const OperationInfo& operation,
                                 const VerifiedRequest& request, const BucketRules& rules,
                                 const Stated& stated) {
  const bool names_version = operation.level == Level::kObject && request.query().has("versionId");
  const std::string_view action = versioned(operation.action, names_version);
  Inquiry inquiry{service, request, rules, {request.bucket(), request.key()}, nullptr, stated};
  std::optional<object::Extras> object;
  if (!request.key().empty() && !rules.name.empty()) {
    object::VersionName name{request.bucket(), request.key(), {}};
    if (names_version) name.version_id = std::string(request.query().get("versionId"));
    CO_TRY_ASSIGN(object, co_await rules::object_in_question(service.store, request.caller(), rules,
                                                             action, std::move(name)));
    if (object) inquiry.object = &*object;
  }
  if (!object && !request.key().empty() && access::needs_object(*rules.access, action)) {
    CO_TRY(demand_of_missing(inquiry, action, names_version));
  }
  CO_TRY(demand(inquiry, action));
  // What an object is made of is told to those who may read it.
  if (operation.is(Trait::kReadsToo)) {
    CO_TRY(demand(inquiry, versioned("s3:GetObject", names_version)));
  }
  co_return Status();
}

bool may(const Call& call, std::string_view action, std::string_view bucket, std::string_view key,
         const object::Extras* object) {
  CHECK(bucket == call.request.bucket());
  return allows({call.service, call.request, call.rules, {bucket, key}, object, kNothingStated},
                action);
}

Status require_stated(const Call& call, std::string_view action, std::string_view key,
                      const Stated& stated) {
  return demand(
      {call.service, call.request, call.rules, {call.request.bucket(), key}, nullptr, stated},
      action);
}

Status require(const Call& call, std::string_view action, std::string_view bucket,
               std::string_view key) {
  if (may(call, action, bucket, key)) return {};
  return access_denied();
}

async::Task<Result<std::vector<object::BucketInfo>>> buckets_to_list(const Call& call) {
  const Inquiry of_service{call.service, call.request, call.rules, {}, nullptr, kNothingStated};
  CO_TRY_ASSIGN(const access::Decision all, decide(of_service, call.operation.action));
  const bool asked = call.service.list_usable_buckets ||
                     call.request.fields().find("x-strata-list-buckets") != nullptr;
  const bool anonymous = call.request.caller().kind == access::CallerKind::kAnonymous;
  // A policy that denies the listing by name holds.
  if (!all.allowed && (!asked || anonymous || !all.policy.empty())) co_return access_denied();
  CO_TRY_ASSIGN(std::vector<object::BucketInfo> buckets,
                co_await call.service.store.list_buckets());
  if (all.allowed) co_return std::move(buckets);
  std::vector<object::BucketInfo> usable;
  for (object::BucketInfo& bucket : buckets) {
    CO_TRY_ASSIGN(const BucketRules rules, call.service.rules.rules_of(bucket));
    const Inquiry of_bucket{call.service,      call.request, rules,
                            {bucket.name, {}}, nullptr,      kNothingStated};
    if (allows(of_bucket, "s3:ListBucket") || allows(of_bucket, "s3:GetBucketLocation")) {
      usable.push_back(std::move(bucket));
    }
  }
  if (usable.empty()) co_return access_denied();
  co_return std::move(usable);
}

async::Task<Result<FoundBucket>> require_source(const Call& call, const CopySource& source) {
  CO_TRY_ASSIGN(FoundBucket found, co_await find_bucket(call.service, source.bucket));
  const BucketRules& rules = found.rules;
  const std::string* expected = call.request.fields().find("x-amz-source-expected-bucket-owner");
  if (expected != nullptr && *expected != rules.owner) co_return access_denied();
  const std::string_view action = source.version_id ? "s3:GetObjectVersion" : "s3:GetObject";
  object::VersionName name{source.bucket, source.key, source.version_id};
  CO_TRY_ASSIGN(const std::optional<object::Extras> object,
                co_await rules::object_in_question(call.service.store, call.request.caller(), rules,
                                                   action, std::move(name)));
  const Inquiry inquiry{
      call.service,  call.request, rules, {source.bucket, source.key}, object ? &*object : nullptr,
      kNothingStated};
  CO_TRY(demand(inquiry, action));
  co_return std::move(found);
}

async::Task<Result<bool>> may_copy_tags(const Call& call, const CopySource& source,
                                        const BucketRules& source_rules) {
  if (!may(call, "s3:PutObjectTagging", call.request.bucket(), call.request.key())) {
    co_return false;
  }
  const std::string_view action = versioned("s3:GetObjectTagging", source.version_id.has_value());
  object::VersionName name{source.bucket, source.key, source.version_id};
  CO_TRY_ASSIGN(const std::optional<object::Extras> object,
                co_await rules::object_in_question(call.service.store, call.request.caller(),
                                                   source_rules, action, std::move(name)));
  const Inquiry inquiry{call.service,
                        call.request,
                        source_rules,
                        {source.bucket, source.key},
                        object ? &*object : nullptr,
                        kNothingStated};
  CO_TRY_ASSIGN(const access::Decision decision, decide(inquiry, action));
  co_return decision.allowed;
}

async::Task<Status> require_match(const Call& call, const object::Conditions& conditions,
                                  const std::string& key) {
  if (!conditions.if_match || *conditions.if_match == "*") co_return Status();
  constexpr std::string_view kRead = "s3:GetObject";
  object::VersionName name{call.request.bucket(), key, {}};
  CO_TRY_ASSIGN(const std::optional<object::Extras> object,
                co_await rules::object_in_question(call.service.store, call.request.caller(),
                                                   call.rules, kRead, std::move(name)));
  if (may(call, kRead, call.request.bucket(), key, object ? &*object : nullptr)) {
    co_return Status();
  }
  co_return access_denied();
}

Error source_error(const Call& call, const BucketRules& source, Error error) {
  if (error.reason == object::reason::kIsDeleteMarker) {
    return {Code::kInvalidArgument, code::kInvalidRequest,
            "The source of a copy request may not specifically refer to a delete marker by version "
            "id."};
  }
  if (error.reason != object::reason::kNoSuchKey && error.reason != object::reason::kDeleted) {
    return error;
  }
  const Inquiry inquiry{call.service,      call.request, source,
                        {source.name, {}}, nullptr,      kNothingStated};
  return allows(inquiry, "s3:ListBucket") ? error : access_denied();
}

bool says_missing(const Result<Answer>& answer) noexcept {
  const auto missing = [](const Error& error) {
    return error.reason == object::reason::kNoSuchKey || error.reason == object::reason::kDeleted;
  };
  if (!answer.ok()) return missing(answer.error());
  return answer->error && missing(*answer->error);
}

}  // namespace strata::s3
