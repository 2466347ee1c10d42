#include "objstore/gcs/call/permission.h"

#include <utility>

#include "common/base/log.h"
#include "common/front/parameters.h"
#include "objstore/gcs/request/errors.h"
#include "objstore/rules/decision.h"
#include "objstore/wire/ask_access.h"

namespace strata::gcs {

namespace {

constexpr wire::ConditionName kConditions[] = {{"prefix", "s3:prefix"},
                                               {"delimiter", "s3:delimiter"},
                                               {"maxResults", "s3:max-keys"},
                                               {"generation", "s3:versionid"}};

Error refused(const access::Caller& caller, std::string_view action) {
  const std::string what = std::string(action) + " on the resource (or it may not exist).";
  if (caller.is_anonymous()) {
    return {Code::kUnauthenticated, code::kRequired,
            "Anonymous caller does not have permission for " + what};
  }
  return {Code::kPermissionDenied, code::kForbidden,
          caller.principal->arn + " does not have permission for " + what};
}

Status verdict(const access::Caller& caller, std::string_view action,
               const access::Decision& decision) {
  if (decision.allowed) return {};
  if (log::enabled(log::Level::kDebug)) {
    log::debug("gcs.denied", {{"action", action}, {"why", decision.explain()}});
  }
  return refused(caller, action);
}

wire::Asker on_wire(const Asker& asker) {
  const Service& service = asker.service;
  return {service.store, service.clock, service.region, asker.head,
          asker.peer,    asker.query,   asker.caller};
}

struct GenerationInQuestion {
  std::optional<object::Extras> extras;  // absent: it is not there
  bool current = false;
};

async::Task<Result<GenerationInQuestion>> look_up_generation(const Call& call,
                                                             const std::string& key,
                                                             uint64_t generation) {
  object::ObjectStore& store = call.service.store;
  object::VersionName name{call.bucket_name, key, {}};
  Result<object::ObjectInfo> info = co_await store.describe(std::move(name));
  GenerationInQuestion found;
  found.current = info.ok() && !info->delete_marker && info->generation == generation;
  if (!found.current) info = co_await store.find_generation(call.bucket_name, key, generation);
  if (!info.ok() && info.error().code == Code::kNotFound) {
    object::SoftDeletedName removed{call.bucket_name, key, generation};
    info = co_await store.find_soft_deleted(std::move(removed));
  }
  if (!info.ok() && info.error().code != Code::kNotFound) co_return std::move(info).error();
  if (info.ok()) found.extras = std::move(info->extras);
  co_return std::move(found);
}

}  // namespace

async::Task<Result<FoundBucket>> find_bucket(Service& service, std::string name) {
  FoundBucket found;
  CO_TRY_ASSIGN(found.info, co_await service.store.bucket(std::move(name)));
  CO_TRY_ASSIGN(found.rules, service.rules.rules_of(found.info));
  co_return std::move(found);
}

async::Task<Status> require(Asker asker, const rules::BucketRules& rules, std::string_view action,
                            const std::string& key) {
  const wire::Asker wire_asker = on_wire(asker);
  CO_TRY_ASSIGN(const access::Decision decision,
                co_await wire::ask_access(wire_asker, rules, action, key, kConditions));
  co_return verdict(asker.caller, action, decision);
}

async::Task<Status> require(const Call& call, std::string_view action, const std::string& key) {
  return require(asker_of(call), call.rules, action, key);
}

async::Task<Status> require(const Call& call, std::string_view action, const std::string& key,
                            std::optional<uint64_t> generation) {
  if (!generation) co_return co_await require(call, action, key);
  if (access::owner_decides(call.caller, call.rules.owner, *call.rules.access)) co_return Status();
  CO_TRY_ASSIGN(const GenerationInQuestion found,
                co_await look_up_generation(call, key, *generation));
  const auto demand = [&](std::string_view wanted) -> Status {
    TRY_ASSIGN(const access::Decision decision,
               wire::ask_about_version(on_wire(asker_of(call)), call.rules, wanted, key,
                                       found.extras ? &*found.extras : nullptr, kConditions));
    return verdict(call.caller, wanted, decision);
  };
  if (found.current && action != "s3:DeleteObject" && demand(action).ok()) co_return Status();
  CO_TRY(demand(rules::versioned(action, true)));
  // Writing has no action for versions: it reaches those that the caller may read.
  co_return action == "s3:PutObject" ? demand("s3:GetObjectVersion") : Status();
}

async::Task<Error> missing_error(const Call& call, Error error) {
  if (error.code != Code::kNotFound || error.reason == object::reason::kNoSuchBucket) {
    co_return std::move(error);
  }
  const std::string whole_bucket;
  Status listing = co_await require(call, "s3:ListBucket", whole_bucket);
  if (!listing.ok()) co_return std::move(listing).error();
  co_return Error(Code::kNotFound, object::reason::kNoSuchKey,
                  "No such object: " + call.bucket_name + "/" + call.object_name);
}

}  // namespace strata::gcs
