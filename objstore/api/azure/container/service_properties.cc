// Get and Set Blob Service Properties. The properties apply to every container.
#include <utility>

#include "common/runtime/records/race_retry.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/container/service_document.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/object/bucket_config/website.h"
#include "objstore/object/records/soft_delete.h"

namespace strata::azure {

namespace {

constexpr size_t kPropertiesBytesMax = 64 * kKiB;

using Buckets = std::vector<object::BucketInfo>;

bool is_own(const Call& call, const object::BucketInfo& bucket) {
  return bucket.owner == call.service.owner_in_record(call.identity.caller.account);
}

async::Task<Status> keep_deleted(const Call& call, const Buckets& all, std::chrono::seconds keep) {
  for (const object::BucketInfo& bucket : all) {
    if (!is_own(call, bucket) || object::soft_delete_of(*bucket.settings) == keep) continue;
    object::BucketEdit edit = [keep](const object::BucketInfo&, object::BucketSettings& settings) {
      return object::set_soft_delete(settings, keep);
    };
    const Status done = co_await call.service.store.edit_bucket(bucket.name, std::move(edit));
    if (!done.ok() && done.error().code != Code::kNotFound) co_return done;
  }
  co_return Status();
}

std::optional<std::string> website_document(const StaticWebsite& website) {
  if (!website.enabled) return std::nullopt;
  bucket_config::WebsiteConfiguration configuration;
  configuration.index_suffix = website.index.empty() ? "index.html" : website.index;
  if (!website.error.empty()) configuration.error_key = website.error;
  return bucket_config::render_website(configuration);
}

// Configures the bucket of the $web container as a website, which the website port serves.
async::Task<Status> serve_website(const Call& call, const StaticWebsite& website) {
  const std::string name = bucket_of_container(kWebContainer);
  std::optional<std::string> document = website_document(website);
  const Result<object::BucketInfo> there = co_await call.service.store.bucket(name);
  if (there.ok()) {
    const std::string* const before = there->settings->find(object::BucketSetting::kWebsite);
    if (before == nullptr ? !document : document == *before) co_return Status();
    CO_TRY(require_of_bucket(call, document ? "s3:PutBucketWebsite" : "s3:DeleteBucketWebsite",
                             *there));
  } else {
    if (there.error().code != Code::kNotFound) co_return there.error();
    if (!document) co_return Status();
    for (const char* action : {"s3:CreateBucket", "s3:PutBucketWebsite"}) {
      CO_TRY(api::require_of(requester_of(call), {call.rules, action, {}, {}, nullptr, name},
                             nullptr));
    }
    object::CreateBucketRequest create;
    create.name = name;
    create.region = call.service.region;
    create.owner = call.service.owner_in_record(call.identity.caller.account);
    const Status made = co_await call.service.store.create_bucket(std::move(create));
    if (!made.ok() && made.error().reason != object::reason::kBucketExists) co_return made;
  }
  Status done = co_await call.service.store.set_bucket_setting(
      name, object::BucketSetting::kWebsite, std::move(document));
  co_return done;
}

// Every affected container must allow the change, and so must the account, for future containers.
Status require_changes(const Call& call, const Buckets& all, const ServiceDocument& before,
                       const ServiceDocument& after, bool sets_retention) {
  constexpr std::string_view kKeep = "s3:PutLifecycleConfiguration";
  constexpr std::string_view kCors = "s3:PutBucketCORS";
  const bool other_cors =
      bucket_config::render_cors(before.cors) != bucket_config::render_cors(after.cors);
  if (other_cors) TRY(require_of_container(call, kCors));
  if (before.keep_deleted != after.keep_deleted) TRY(require_of_container(call, kKeep));
  // All accounts share the CORS rules: only the owner's account sets them for the others.
  const bool for_others = call.identity.caller.account == call.service.directory.owner_account() &&
                          !call.identity.caller.principal->narrowed;
  for (const object::BucketInfo& bucket : all) {
    const bool own = is_own(call, bucket);
    if (other_cors && (own || !for_others)) TRY(require_of_bucket(call, kCors, bucket));
    if (!own || !sets_retention || object::soft_delete_of(*bucket.settings) == after.keep_deleted)
      continue;
    TRY(require_of_bucket(call, kKeep, bucket));
  }
  return {};
}

// Omitted properties are unchanged, including values that another API set on individual buckets.
async::Task<Status> try_set_properties(const Call& call, const std::string& text) {
  const std::string name = kServiceRecord;
  CO_TRY_ASSIGN(std::optional<std::string> stored_xml,
                co_await call.service.store.metadata_record(name));
  CO_TRY_ASSIGN(const ServiceDocument before, stored_service_document(stored_xml));
  CO_TRY_ASSIGN(const ServiceDocument document, parse_service_document(text, &before));
  CO_TRY_ASSIGN(const codec::XmlElement requested, parse_body(call, text, document.root.name));
  CO_TRY_ASSIGN(const Buckets all, co_await call.service.store.list_buckets());
  const bool sets_retention = requested.child("DeleteRetentionPolicy") != nullptr;
  CO_TRY(require_changes(call, all, before, document, sets_retention));
  if (requested.child("StaticWebsite") != nullptr) {
    CO_TRY(co_await serve_website(call, document.website));
  }
  if (sets_retention) CO_TRY(co_await keep_deleted(call, all, document.keep_deleted));
  std::string rendered = render(document);
  Status done = co_await call.service.store.replace_metadata_record(name, std::move(stored_xml),
                                                                    std::move(rendered));
  co_return done;
}

}  // namespace

ResponseTask get_service_properties(const Call& call) {
  CO_TRY_ASSIGN(const ServiceDocument document, co_await read_service_document(call.service.store));
  co_return xml_response(render(document));
}

ResponseTask set_service_properties(const Call& call) {
  CO_TRY_ASSIGN(const gateway::Document body, co_await read_document(call, kPropertiesBytesMax));
  const auto attempt = [&call, &body] { return try_set_properties(call, body.text); };
  CO_TRY(co_await records::retry_on_race(attempt));
  co_return empty_response(202);
}

}  // namespace strata::azure
