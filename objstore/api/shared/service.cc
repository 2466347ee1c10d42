// Looks up buckets with their cached configuration, and checks write conditions.
#include "objstore/api/shared/service.h"

#include <utility>

#include "objstore/object/conditions.h"

namespace strata::api {

const bucket_config::ParsedSettings& Bucket::settings() const noexcept {
  static const bucket_config::ParsedSettings kNone;
  return parsed ? *parsed : kNone;
}

async::Task<Result<Bucket>> Service::find_bucket(std::string name) const {
  Bucket found;
  CO_TRY_ASSIGN(found.info, co_await store.bucket(std::move(name)));
  CO_TRY_ASSIGN(found.rules, rules->rules_of(found.info));
  found.parsed = settings->of(found.info);
  co_return std::move(found);
}

async::Task<Status> Service::check_now(const std::string& bucket, const std::string& key,
                                       const object::Conditions& conditions) const {
  if (!conditions.has_generations() && !conditions.if_match && !conditions.if_none_match) {
    co_return Status();
  }
  object::VersionName name{bucket, key, {}};
  const Result<object::ObjectInfo> there = co_await store.describe(std::move(name));
  if (!there.ok() && there.error().code != Code::kNotFound) co_return there.error();
  std::optional<object::Validators> current;
  if (there.ok() && !there->delete_marker) {
    current = object::Validators{there->etag, there->modified, there->size_bytes, there->generation,
                                 there->metageneration};
  }
  co_return object::check_write_conditions(conditions, current);
}

std::string owner_of_new(const bucket_config::BucketRules& rules, const std::string& writer) {
  return rules.access->acls_count() && writer != rules.owner ? writer : std::string();
}

}  // namespace strata::api
