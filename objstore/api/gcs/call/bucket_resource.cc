// Converts between bucket JSON and bucket settings, and lists the actions each member needs.
#include "objstore/api/gcs/call/bucket_resource.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "common/auth/access/bucket_access.h"
#include "common/base/codec/http_date.h"
#include "common/base/codec/json_reader.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/gateway/parameters.h"
#include "objstore/api/gcs/call/access_lists.h"
#include "objstore/api/gcs/call/bucket_features.h"
#include "objstore/api/gcs/call/bucket_protection.h"
#include "objstore/api/gcs/call/cors_rules.h"
#include "objstore/api/gcs/call/guard_members.h"
#include "objstore/api/gcs/call/json_members.h"
#include "objstore/api/gcs/call/lifecycle_rules.h"
#include "objstore/api/gcs/call/requested_acl.h"
#include "objstore/api/gcs/call/storage_class.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/object/bucket_config/cache/bucket_rules.h"
#include "objstore/object/bucket_config/default_encryption.h"
#include "objstore/object/bucket_config/tag_document.h"
#include "objstore/object/bucket_config/website.h"
#include "objstore/object/records/lock_configuration.h"
#include "objstore/object/records/tags.h"
#include "objstore/object/records/timed_versions.h"
#include "objstore/object/records/versioning.h"

namespace strata::gcs {

namespace {

using object::BucketSetting;
using object::BucketSettings;

// The S3 actions needed to read and to set the equivalent of a member.
struct MemberActions {
  std::string_view name;
  std::string_view get;
  std::string_view put;
};
constexpr MemberActions kMemberActions[] = {
    {"versioning", "s3:GetBucketVersioning", "s3:PutBucketVersioning"},
    {"labels", "s3:GetBucketTagging", "s3:PutBucketTagging"},
    {"cors", "s3:GetBucketCORS", "s3:PutBucketCORS"},
    {"lifecycle", "s3:GetLifecycleConfiguration", "s3:PutLifecycleConfiguration"},
    {"website", "s3:GetBucketWebsite", "s3:PutBucketWebsite"},
    {"encryption", "s3:GetEncryptionConfiguration", "s3:PutEncryptionConfiguration"},
    {"iamConfiguration", "s3:GetBucketPublicAccessBlock", "s3:PutBucketPublicAccessBlock"},
    {"iamConfiguration", "s3:GetBucketOwnershipControls", "s3:PutBucketOwnershipControls"},
    {"softDeletePolicy", "s3:GetLifecycleConfiguration", "s3:PutLifecycleConfiguration"},
    {"retentionPolicy", "s3:GetBucketObjectLockConfiguration",
     "s3:PutBucketObjectLockConfiguration"},
    {"defaultEventBasedHold", "s3:GetBucketObjectLockConfiguration",
     "s3:PutBucketObjectLockConfiguration"},
    {"objectRetention", "s3:GetBucketObjectLockConfiguration", ""},
    {"ipFilter", "s3:GetBucketPolicy", ""},
    {"acl", "s3:GetBucketAcl", "s3:PutBucketAcl"},
    {"defaultObjectAcl", "s3:GetBucketAcl", "s3:PutBucketAcl"},
};

uint64_t metageneration_in(const Json& own) {
  const Json& number = member_in(own, "metageneration");
  return number.is_number_unsigned() ? number.get<uint64_t>() : 1;
}

// "enabled" within a member that is an object.
std::optional<bool> enabled_in(const Json& object) {
  const Result<std::optional<bool>> enabled = flag_in(object, "enabled");
  return enabled.ok() ? *enabled : std::nullopt;
}

// Refuses attempts to enable unsupported features.
Status check_bucket_extras(const Json& document, const BucketSettings& settings) {
  const std::string retention = text_in(document.value("objectRetention", Json()), "mode");
  if (!retention.empty() && retention != "Disabled" &&
      settings.find(BucketSetting::kObjectLock) == nullptr) {
    return not_implemented(
        "objectRetention of a bucket that was not made with enableObjectRetention");
  }
  if (!text_in(member_in(document, "logging"), "logBucket").empty()) {
    return not_implemented("The member logging of a bucket");
  }
  return {};
}

Status apply_versioning(const Json& versioning, BucketSettings& settings) {
  const bool enabled = enabled_in(versioning).value_or(false);
  const bool was_set = settings.find(BucketSetting::kVersioning) != nullptr;
  if (!enabled && !was_set) return {};
  if (enabled && object::has_timed_versions(settings)) return {};
  if (!enabled && settings.find(BucketSetting::kObjectLock) != nullptr) {
    return invalid("Versioning cannot be switched off while objects may have a retention.");
  }
  if (!enabled && settings.find(BucketSetting::kReplication) != nullptr) {
    return invalid("Versioning cannot be switched off while the bucket has S3's replication.");
  }
  settings.set(BucketSetting::kVersioning,
               std::string(object::versioning_document(enabled ? object::Versioning::kEnabled
                                                               : object::Versioning::kSuspended)));
  return {};
}

Status apply_labels(const Json& labels, bool whole, BucketSettings& settings) {
  std::map<std::string, std::string> kept;
  const std::string* const before = settings.find(BucketSetting::kTagging);
  if (before != nullptr && !whole && !labels.is_null()) {
    TRY_ASSIGN(const bucket_config::TagList tags, bucket_config::parse_tags(*before));
    kept.insert(tags.begin(), tags.end());
  }
  if (!labels.is_null() && !labels.is_object()) return invalid("Invalid value for labels.");
  for (const auto& [name, value] : labels.items()) {
    kept.erase(name);
    if (value.is_structured()) return invalid("The value of the label " + name + " is no text.");
    if (!value.is_null()) kept[name] = value.is_string() ? value.get<std::string>() : value.dump();
  }
  const object::Tags tags(kept.begin(), kept.end());
  constexpr size_t kLabelsMax = 64;
  if (tags.size() > kLabelsMax) return invalid("A bucket has at most 64 labels.");
  TRY(object::check_tags(tags, kLabelsMax));
  if (bucket_config::has_abac(settings)) {
    TRY_ASSIGN(const object::Tags now, bucket_config::bucket_tags(settings));
    if (std::ranges::is_permutation(now, tags)) return {};
    return invalid("The labels decide access to this bucket (ABAC): change them with S3 Control.");
  }
  std::optional<std::string> text;
  if (!tags.empty()) text = bucket_config::render_tags(tags);
  settings.set(BucketSetting::kTagging, std::move(text));
  return {};
}

Status apply_website(const Json& website, bool whole, BucketSettings& settings) {
  bucket_config::WebsiteConfiguration site;
  site.index_suffix = text_in(website, "mainPageSuffix");
  const std::string error = text_in(website, "notFoundPage");
  if (!error.empty()) site.error_key = error;
  // A patch of one page keeps the other.
  const std::string* const before = settings.find(BucketSetting::kWebsite);
  if (before != nullptr && !whole &&
      (!site.index_suffix.empty() || website.contains("notFoundPage"))) {
    TRY_ASSIGN(const auto kept, bucket_config::parse_website(*before));
    if (!website.contains("mainPageSuffix")) site.index_suffix = kept.index_suffix;
    if (!website.contains("notFoundPage")) site.error_key = kept.error_key;
  }
  if (site.index_suffix.empty() && !site.error_key) {
    settings.set(BucketSetting::kWebsite, std::nullopt);
    return {};
  }
  if (site.index_suffix.empty()) return not_implemented("A website without a mainPageSuffix");
  std::string text = bucket_config::render_website(site);
  TRY(bucket_config::parse_website(text));
  settings.set(BucketSetting::kWebsite, std::move(text));
  return {};
}

Status apply_encryption(const Json& encryption, bool whole, BucketSettings& settings) {
  // A patch that sets only other members of "encryption" keeps the default key.
  if (!whole && !encryption.empty() && !encryption.contains("defaultKmsKeyName")) return {};
  const std::string key = text_in(encryption, "defaultKmsKeyName");
  bucket_config::DefaultEncryption wanted{!key.empty(), key, false};
  // Default encryption without KMS, and blocked types, can be set and removed only through S3.
  if (const std::string* const before = settings.find(BucketSetting::kEncryption)) {
    TRY_ASSIGN(const auto parsed, bucket_config::parse_default_encryption(*before));
    if (!wanted.kms && !parsed.kms) return {};
    wanted.blocks_customer_keys = parsed.blocks_customer_keys;
  }
  std::optional<std::string> text;
  if (wanted.kms || wanted.blocks_customer_keys.has_value()) {
    text = bucket_config::render_default_encryption(wanted);
  }
  settings.set(BucketSetting::kEncryption, std::move(text));
  return {};
}

Status apply_cors(const Json& cors, BucketSettings& settings) {
  TRY_ASSIGN(const auto parsed, cors_of_json(cors));
  std::optional<std::string> text;
  if (!parsed.rules.empty()) text = bucket_config::render_cors(parsed);
  settings.set(BucketSetting::kCors, std::move(text));
  // S3's document loses methods such as OPTIONS, and Terraform compares what it reads back.
  constexpr size_t kWrittenBytesMax = 32 * kKiB;
  const Json written = cors_as_written(cors);
  Json own = google_settings(settings);
  own.erase("cors");
  if (written != json_of_cors(parsed) && written.dump().size() <= kWrittenBytesMax) {
    own["cors"] = written;
  }
  set_google_settings(settings, own);
  return {};
}

// The rules as they were written, unless another API or an older release has replaced them.
void add_cors(const BucketSettings& settings, const Json& own, Json& out) {
  Json rules = Json::array();
  if (const std::string* text = settings.find(BucketSetting::kCors)) {
    const auto parsed = bucket_config::parse_cors(*text);
    if (parsed.ok()) rules = json_of_cors(*parsed);
  }
  const Json& written = member_in(own, "cors");
  const auto meant = cors_of_json(written);
  if (meant.ok() && json_of_cors(*meant) == rules) rules = written;
  if (!rules.empty()) out["cors"] = std::move(rules);
}

// Omitted members are kept even in a full update, because these settings always have a value.
Status apply_access(const Json& iam, BucketSettings& settings) {
  std::optional<bool> uniform = enabled_in(member_in(iam, "uniformBucketLevelAccess"));
  if (!uniform) uniform = enabled_in(member_in(iam, "bucketPolicyOnly"));  // its older name
  if (uniform) {
    std::optional<std::string> ownership;
    if (!*uniform) ownership = std::string(access::kDeleted);
    settings.set(BucketSetting::kOwnership, std::move(ownership));
  }
  const std::string prevention = text_in(iam, "publicAccessPrevention");
  if (prevention == "enforced") {
    settings.set(BucketSetting::kPublicAccessBlock, std::nullopt);
  } else if (prevention == "inherited" || prevention == "unspecified") {
    settings.set(BucketSetting::kPublicAccessBlock, std::string(access::kDeleted));
  } else if (!prevention.empty()) {
    return invalid("Invalid value for publicAccessPrevention.");
  }
  return {};
}

void count_change(Json& own, object::WallTime now) {
  own["metageneration"] = metageneration_in(own) + 1;
  own["updated"] = codec::format_iso8601(now);
}

Status apply_own(const Json& document, BucketUpdateMode update_mode, object::WallTime now,
                 BucketSettings& settings) {
  Json own = google_settings(settings);
  if (update_mode != BucketUpdateMode::kNew) count_change(own, now);
  TRY(apply_features(document, update_mode, now, own));
  TRY(apply_guards(document, now, own));
  if (is_hierarchical(own) && !has_uniform_access(settings)) {
    return invalid("Hierarchical namespace buckets must use uniform bucket-level access.");
  }
  const std::string storage_class = text_in(document, "storageClass");
  if (!storage_class.empty()) {
    TRY_ASSIGN(const std::string_view stored, stored_class(storage_class));
    own["storageClass"] = google_class(stored);
  }
  set_google_settings(settings, own);
  return {};
}

// Adds the settings shared with S3, omitting any that cannot be parsed.
void add_documents(const BucketSettings& settings, Json& out) {
  if (const std::string* tagging = settings.find(BucketSetting::kTagging)) {
    const auto tags = bucket_config::parse_tags(*tagging);
    if (tags.ok()) {
      for (const auto& [name, value] : *tags) out["labels"][name] = value;
    }
  }
  Json lifecycle = json_of_lifecycle(settings);
  if (!lifecycle.is_null()) out["lifecycle"] = std::move(lifecycle);
  if (const std::string* website = settings.find(BucketSetting::kWebsite)) {
    const auto parsed = bucket_config::parse_website(*website);
    if (parsed.ok() && !parsed->redirect_all) {
      out["website"]["mainPageSuffix"] = parsed->index_suffix;
      if (parsed->error_key) out["website"]["notFoundPage"] = *parsed->error_key;
    }
  }
  if (const std::string* encryption = settings.find(BucketSetting::kEncryption)) {
    const auto parsed = bucket_config::parse_default_encryption(*encryption);
    if (parsed.ok() && parsed->kms) out["encryption"]["defaultKmsKeyName"] = parsed->kms_key_id;
  }
}

void add_lists(const object::BucketInfo& bucket, std::string_view address,
               const std::string& owner_id, Json& out) {
  const auto add = [&](const char* name, const Result<access::Acl>& acl, bool of_objects) {
    if (!acl.ok()) return;
    JsonWriter text;
    text.open();
    write_entries(text, name, *acl, {address, bucket.name, {}, 0, of_objects});
    text.close();
    out[name] = codec::json_or_null(std::move(text).take(), codec::kOwnJson)[name];
  };
  add("acl", acl_of_bucket(*bucket.settings, owner_id), false);
  add("defaultObjectAcl", default_object_acl(*bucket.settings, owner_id), true);
  out["owner"]["entity"] = "project-owners-0";
}

Json access_json(const BucketSettings& settings) {
  const bool uniform = has_uniform_access(settings);
  const bool open =
      access::decode_public_access_block(settings.find(BucketSetting::kPublicAccessBlock)).ok() &&
      settings.find(BucketSetting::kPublicAccessBlock) != nullptr;
  return {{"uniformBucketLevelAccess", {{"enabled", uniform}}},
          {"bucketPolicyOnly", {{"enabled", uniform}}},
          {"publicAccessPrevention", open ? "inherited" : "enforced"}};
}

}  // namespace

Json google_settings(const BucketSettings& settings) {
  const std::string* const kept = settings.find(BucketSetting::kGoogle);
  if (kept == nullptr) return Json::object();
  Json parsed = codec::json_or_null(*kept, codec::kOwnJson);
  return parsed.is_object() ? parsed : Json::object();
}

void set_google_settings(BucketSettings& settings, const Json& own) {
  std::optional<std::string> text;
  if (!own.empty()) text = own.dump();
  settings.set(BucketSetting::kGoogle, std::move(text));
}

bool has_uniform_access(const BucketSettings& settings) {
  const auto ownership = access::decode_ownership(settings.find(BucketSetting::kOwnership));
  return ownership.ok() && *ownership == access::Ownership::kBucketOwnerEnforced;
}

void bump_metageneration(BucketSettings& settings, object::WallTime now) {
  Json own = google_settings(settings);
  count_change(own, now);
  set_google_settings(settings, own);
}

uint64_t metageneration_of(const object::BucketInfo& bucket) {
  return metageneration_in(google_settings(*bucket.settings));
}

std::string bucket_json(const object::BucketInfo& bucket, std::string_view address,
                        const std::string& owner_id,
                        const std::function<bool(std::string_view)>& may) {
  const BucketSettings& settings = *bucket.settings;
  const Json own = google_settings(settings);
  const std::string created = codec::format_iso8601(bucket.created);
  const std::string metageneration = std::to_string(metageneration_in(own));
  const std::string storage_class = text_in(own, "storageClass");
  Json out = {{"kind", "storage#bucket"},
              {"id", bucket.name},
              {"name", bucket.name},
              {"selfLink", std::string(address) + "/storage/v1/b/" + bucket.name},
              {"projectNumber", "0"},
              {"metageneration", metageneration},
              {"etag", codec::to_base64(metageneration)},
              {"storageClass", storage_class.empty() ? "STANDARD" : storage_class},
              {"timeCreated", created},
              {"updated", std::max(created, text_in(own, "updated"))},
              {"iamConfiguration", access_json(settings)}};
  const object::Versioning versioning = object::versioning_of(bucket);
  if (versioning != object::Versioning::kNever) {
    out["versioning"]["enabled"] = versioning == object::Versioning::kEnabled;
  }
  if (settings.find(BucketSetting::kObjectLock) != nullptr) {
    out["objectRetention"]["mode"] = "Enabled";
  }
  add_features(own, out);
  add_guards(own, out);
  add_documents(settings, out);
  add_cors(settings, own, out);
  add_protection(settings, out);
  if (!owner_id.empty()) add_lists(bucket, address, owner_id, out);
  for (const MemberActions& row : kMemberActions) {
    if (may && out.contains(row.name) && !may(row.get)) out.erase(std::string(row.name));
  }
  return out.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Status apply_bucket_json(const Json& document, BucketUpdateMode update_mode, object::WallTime now,
                         BucketSettings& settings) {
  const bool whole = update_mode == BucketUpdateMode::kWhole;
  TRY(check_bucket_extras(document, settings));
  const auto sets = [&](const char* name) { return whole || document.contains(name); };
  if (sets("versioning")) TRY(apply_versioning(member_in(document, "versioning"), settings));
  if (sets("labels")) TRY(apply_labels(member_in(document, "labels"), whole, settings));
  if (sets("cors")) TRY(apply_cors(member_in(document, "cors"), settings));
  if (sets("lifecycle")) TRY(apply_lifecycle(member_in(document, "lifecycle"), settings));
  if (sets("website")) TRY(apply_website(member_in(document, "website"), whole, settings));
  if (sets("encryption")) TRY(apply_encryption(member_in(document, "encryption"), whole, settings));
  TRY(apply_access(member_in(document, "iamConfiguration"), settings));
  TRY(apply_protection(document, whole, now, settings));
  return apply_own(document, update_mode, now, settings);
}

std::vector<std::string_view> actions_of(const Json& document, BucketUpdateMode update_mode) {
  const bool is_new = update_mode == BucketUpdateMode::kNew;
  const bool whole = update_mode == BucketUpdateMode::kWhole;
  std::vector<std::string_view> actions = {is_new ? "s3:CreateBucket" : "s3:PutBucketTagging"};
  if (document.contains("ipFilter")) actions.emplace_back("s3:PutBucketPolicy");
  for (const MemberActions& row : kMemberActions) {
    const Json& value = member_in(document, row.name);
    // A new bucket has nothing that an empty member would remove.
    const bool stated =
        document.contains(row.name) && !(is_new && (value.empty() || value == false));
    if (row.put.empty() || (!whole && !stated)) continue;
    actions.push_back(is_new && row.name == "labels" ? "s3:TagResource" : row.put);
    if (!is_new && row.name == "website" && text_in(value, "mainPageSuffix").empty()) {
      actions.emplace_back("s3:DeleteBucketWebsite");
    }
  }
  return actions;
}

}  // namespace strata::gcs
