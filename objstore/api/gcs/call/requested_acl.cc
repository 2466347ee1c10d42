// Applies requested ACLs and checks the permissions that a write needs.
#include "objstore/api/gcs/call/requested_acl.h"

#include <utility>

#include "common/auth/access/bucket_access.h"
#include "common/base/strings.h"
#include "objstore/api/gcs/call/access_lists.h"
#include "objstore/api/gcs/call/bucket_resource.h"
#include "objstore/api/gcs/call/json_members.h"
#include "objstore/api/gcs/call/object_resource.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/call/writing.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

namespace {

using access::AclOf;
using object::BucketSetting;
using object::BucketSettings;

constexpr const char* kDefaultMember = "defaultObjectAcl";

// Where access is uniform, only ACLs that grant nothing beyond the owner's account are accepted.
Status check_canned_acl(std::string_view predefined) {
  if (is_one_of(canned_name(predefined),
                {"", "private", "bucket-owner-read", "bucket-owner-full-control"}))
    return {};
  return invalid(
      "Cannot insert legacy ACL for an object when uniform bucket-level access is enabled. Read "
      "more at https://cloud.google.com/storage/docs/uniform-bucket-level-access");
}

Error uniform() {
  return invalid(
      "Cannot use ACL API to update policy when uniform bucket-level access is enabled. Read more "
      "at https://cloud.google.com/storage/docs/uniform-bucket-level-access");
}

// The ACL requested by `predefined` or by the document's `member`, if any.
Result<std::optional<access::Acl>> stated(std::string_view predefined, const Json& document,
                                          const char* member, AclOf of, const std::string& owner_id,
                                          const std::string& bucket_owner_id) {
  if (!predefined.empty()) {
    TRY_ASSIGN(access::Acl acl, predefined_acl(predefined, of, owner_id, bucket_owner_id));
    return std::optional<access::Acl>(std::move(acl));
  }
  if (!document.contains(member)) return std::optional<access::Acl>();
  TRY_ASSIGN(access::Acl acl, acl_of_json(document[member], of, owner_id));
  return std::optional<access::Acl>(std::move(acl));
}

// The condition key values of a write. An invalid document is rejected later, when it is applied.
api::ConditionValues terms_of_write(const Call& call, std::string_view predefined,
                                    const Json& document, std::string_view source,
                                    std::string_view kept_kms_key) {
  api::ConditionValues terms;
  if (!predefined.empty()) terms.values.set("x-amz-acl", std::string(canned_name(predefined)));
  if (!source.empty()) {
    const bool replaces = call.operation.surface == Surface::kXml
                              ? call.head.headers.get("x-goog-metadata-directive") == "REPLACE"
                              : describes_object(document);
    terms.values.set("x-amz-copy-source", std::string(source));
    terms.values.set("x-amz-metadata-directive", replaces ? "REPLACE" : "COPY");
  }
  const std::string key = text_in(document, "kmsKeyName");
  add_kms_terms(kms_key_of(call, key.empty() ? kept_kms_key : key), terms);
  object::Attributes attributes;
  object::Extras extras;
  if (!apply_object_json(document, UpdateMode::kPatch, attributes, extras).ok()) return terms;
  if (!text_in(document, "storageClass").empty()) {
    terms.values.set("x-amz-storage-class",
                     attributes.storage_class.empty() ? "STANDARD" : attributes.storage_class);
  }
  std::optional<bool> held;
  if (!member_in(document, "temporaryHold").empty() ||
      !member_in(document, "eventBasedHold").empty()) {
    held = extras.legal_hold || extras.event_hold;
  }
  terms.add_protection(extras.retention, held);
  return terms;
}

}  // namespace

bool acls_count(const BucketSettings& settings) {
  const auto ownership = access::decode_ownership(settings.find(BucketSetting::kOwnership));
  return ownership.ok() && *ownership != access::Ownership::kBucketOwnerEnforced;
}

async::Task<Status> require_write(const Call& call, const std::string& key,
                                  std::string_view predefined, const Json& document,
                                  std::string_view source, std::optional<uint64_t> generation,
                                  std::string_view kept_kms_key) {
  const api::Requester requester = requester_of(call);
  if (api::owns(requester, call.rules)) co_return Status();
  const api::ConditionValues terms =
      terms_of_write(call, predefined, document, source, kept_kms_key);
  CO_TRY(co_await require(call, "s3:PutObject", key, generation, &terms));
  if (!predefined.empty() || document.contains("acl")) {
    CO_TRY(co_await require(call, "s3:PutObjectAcl", key, generation, &terms));
  }
  if (document.contains("retention")) {
    CO_TRY(co_await require(call, "s3:PutObjectRetention", key, generation, &terms));
  }
  if (document.contains("temporaryHold") || document.contains("eventBasedHold")) {
    CO_TRY(co_await require(call, "s3:PutObjectLegalHold", key, generation, &terms));
  }
  co_return co_await api::require_match(requester, call.rules, key,
                                        call.head.headers.find("if-match"));
}

std::string_view predefined_of_destination(const Call& call) {
  const std::string_view name = call.query.get("destinationPredefinedAcl");
  return name.empty() ? call.query.get("predefinedAcl") : name;
}

Status check_public(const BucketSettings& settings, const access::Acl& acl) {
  TRY_ASSIGN(const auto block,
             access::decode_public_access_block(settings.find(BucketSetting::kPublicAccessBlock)));
  if (!access::is_public(acl) || !block || !block->block_public_acls) return {};
  return Error(
      Code::kPreconditionFailed, code::kPublicAccessPrevented,
      "The member bindings allUsers and allAuthenticatedUsers are not allowed since public "
      "access prevention is enforced.");
}

Status apply_requested_acl(const Call& call, std::string_view predefined, const Json& document,
                           object::Extras& extras) {
  if (!call.rules.access->acls_count()) {
    TRY(check_canned_acl(predefined));
    return member_in(document, "acl").empty() ? Status() : Status(uniform());
  }
  const iam::Directory& directory = call.service.directory;
  const std::string bucket_owner = directory.canonical_id(call.rules.owner);
  const std::string owner =
      extras.owner.empty() ? bucket_owner : directory.canonical_id(extras.owner);
  TRY_ASSIGN(std::optional<access::Acl> acl,
             stated(predefined, document, "acl", AclOf::kObject, owner, bucket_owner));
  if (!acl) return {};
  if (!extras.acl.empty()) {
    TRY_ASSIGN(const access::Acl before, access::decode_acl(extras.acl));
    set_uploader(*acl, uploader_of(before));
    hide_unrequested_owners(*acl, predefined, member_in(document, "acl"));
  }
  TRY(check_public(*call.bucket.settings, *acl));
  extras.acl = *acl == access::private_acl(owner) ? std::string() : access::encode_acl(*acl);
  return {};
}

Status apply_new_acl(const Call& call, std::string_view predefined, const Json& document,
                     object::Extras& extras) {
  TRY(apply_requested_acl(call, predefined, document, extras));
  if (!call.rules.access->acls_count() || call.bucket.settings == nullptr) return {};
  const iam::Directory& directory = call.service.directory;
  const std::string bucket_owner = directory.canonical_id(call.rules.owner);
  const std::string owner =
      extras.owner.empty() ? bucket_owner : directory.canonical_id(extras.owner);
  access::Acl acl = access::private_acl(owner);
  if (!extras.acl.empty()) {
    TRY_ASSIGN(acl, access::decode_acl(extras.acl));
  } else if (predefined.empty() && !document.contains("acl")) {
    TRY_ASSIGN(access::Acl usual, default_object_acl(*call.bucket.settings, bucket_owner));
    if (usual != access::private_acl(bucket_owner)) {
      if (owner != bucket_owner) usual.grants.push_back(acl.grants.front());
      acl.grants = std::move(usual.grants);
    }
  }
  if (acl.grants.size() > access::kGrantsMax) {
    return invalid("An access control list has at most 100 entries.");
  }
  const std::string& account = call.identity.service_account;
  set_uploader(acl, account.empty() ? call.caller.principal->username : account);
  hide_unrequested_owners(acl, predefined, member_in(document, "acl"));
  extras.acl = acl == access::private_acl(owner) ? std::string() : access::encode_acl(acl);
  return {};
}

Status apply_bucket_acls(const Call& call, const std::string& owner, const Json& document,
                         BucketSettings& settings) {
  const std::string_view predefined = call.query.get("predefinedAcl");
  const std::string_view predefined_default = call.query.get("predefinedDefaultObjectAcl");
  if (!acls_count(settings)) {
    TRY(check_canned_acl(predefined));
    TRY(check_canned_acl(predefined_default));
    const bool lists =
        !member_in(document, "acl").empty() || !member_in(document, kDefaultMember).empty();
    return lists ? Status(uniform()) : Status();
  }
  const std::string id = call.service.directory.canonical_id(owner);
  TRY_ASSIGN(const std::optional<access::Acl> acl,
             stated(predefined, document, "acl", AclOf::kBucket, id, id));
  if (acl) {
    TRY(check_public(settings, *acl));
    settings.set(BucketSetting::kAcl, access::encode_acl(*acl));
  }
  TRY_ASSIGN(const std::optional<access::Acl> of_new,
             stated(predefined_default, document, kDefaultMember, AclOf::kObject, id, id));
  if (!of_new) return {};
  TRY(check_public(settings, *of_new));
  set_default_object_acl(settings, *of_new);
  return {};
}

Result<access::Acl> acl_of_bucket(const BucketSettings& settings, const std::string& owner_id) {
  const std::string* const kept = settings.find(BucketSetting::kAcl);
  if (kept == nullptr) return access::private_acl(owner_id);
  return access::decode_acl(*kept);
}

Result<access::Acl> default_object_acl(const BucketSettings& settings,
                                       const std::string& owner_id) {
  const std::string kept = text_in(google_settings(settings), kDefaultMember);
  if (kept.empty()) return access::private_acl(owner_id);
  return access::decode_acl(kept);
}

void set_default_object_acl(BucketSettings& settings, const access::Acl& acl) {
  Json own = google_settings(settings);
  own[kDefaultMember] = access::encode_acl(acl);
  set_google_settings(settings, own);
}

}  // namespace strata::gcs
