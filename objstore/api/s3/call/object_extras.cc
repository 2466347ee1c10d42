// Parses and authorizes the ACL, tagging and object lock headers of a write.
#include "objstore/api/s3/call/object_extras.h"

#include "common/base/codec/http_date.h"
#include "common/base/error_values.h"
#include "common/base/strings.h"
#include "objstore/api/s3/call/acl_headers.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/object/object_lock.h"
#include "objstore/object/records/error_variants.h"
#include "objstore/object/records/tags.h"

namespace strata::s3 {

namespace {

Error bad_tagging() {
  return invalid_argument(
             "The header 'x-amz-tagging' shall be encoded as UTF-8 then URLEncoded URL query "
             "parameters without tag name duplicates.")
      .with(error_value::kHeader, "x-amz-tagging");
}

Status parse_lock_headers(const Call& call, object::Extras& extras) {
  const http::Headers& headers = call.request.headers();
  const std::string* mode = headers.find("x-amz-object-lock-mode");
  const std::string* until = headers.find("x-amz-object-lock-retain-until-date");
  if ((mode == nullptr) != (until == nullptr)) {
    return invalid_argument(
               "x-amz-object-lock-retain-until-date and x-amz-object-lock-mode must both be "
               "supplied")
        .with(error_value::kArgument,
              mode == nullptr ? "x-amz-object-lock-mode" : "x-amz-object-lock-retain-until-date");
  }
  if (mode != nullptr) {
    object::Retention retention;
    TRY_ASSIGN(retention.mode, parse_retention_mode(*mode));
    const auto date = codec::parse_iso8601(*until);
    if (!date) {
      return invalid_argument("The retain until date must be provided in ISO 8601 format")
          .with(error_value::kHeader, "x-amz-object-lock-retain-until-date");
    }
    retention.until = *date;
    extras.retention = retention;
    TRY(require(call, "s3:PutObjectRetention", call.request.key()));
  }
  const std::string* hold = headers.find("x-amz-object-lock-legal-hold");
  if (hold == nullptr) return {};
  if (*hold != "ON" && *hold != "OFF") {
    return invalid_argument("Legal Hold must be either of 'ON' or 'OFF'")
        .with(error_value::kHeader, "x-amz-object-lock-legal-hold");
  }
  extras.legal_hold = *hold == "ON";
  return require(call, "s3:PutObjectLegalHold", call.request.key());
}

// A writer may set the ACL of a new object that it owns. Anonymous writers own nothing, so for them
// the bucket's ACL decides, unless a policy denies the action.
Status require_first_acl(const Call& call) {
  object::Extras own;
  own.owner = owner_of_new(call);
  const api::AccessQuery access_query{call.rules, "s3:PutObjectAcl", call.request.key(),
                                      {},         nullptr,           call.request.bucket()};
  TRY_ASSIGN(const access::Decision decision, api::decide(requester_of(call), access_query, &own));
  if (decision.allowed) return {};
  const access::BucketAccess& rules = *call.rules.access;
  const bool open = rules.acls_count() && !rules.block.ignore_public_acls && rules.acl &&
                    access::grants_to_everyone(*rules.acl, access::Permission::kWrite, false);
  if (open && call.request.caller().is_anonymous() && decision.policy.empty()) return {};
  return api::require_of(requester_of(call), access_query, &own);
}

// With ACLs disabled, only full control for the bucket owner may be requested. S3 rejects
// `private`, but clients up to rclone 1.60 send it with every object and mean the same.
Status parse_acl_headers(const Call& call, object::Extras& extras) {
  const http::Headers& headers = call.request.headers();
  const access::BucketAccess& rules = *call.rules.access;
  const std::string_view canned = headers.get("x-amz-acl");
  if (canned == "private" && !rules.acls_count()) return check_no_grants(call);
  if (canned == "bucket-owner-full-control" &&
      rules.ownership != access::Ownership::kObjectWriter) {
    extras.owner.clear();
  }
  if (!has_acl_headers(headers)) return {};
  const iam::Directory& directory = call.service.directory;
  const AclTarget target = acl_target(call, access::AclOf::kObject, extras.owner);
  TRY_ASSIGN(const std::optional<access::Acl> acl, acl_of_headers(headers, target, directory));
  if (!acl) return {};
  TRY(require_first_acl(call));
  TRY(check_acl_allowed(rules, *acl, target.bucket_owner_id));
  if (!rules.acls_count()) return {};
  if (!is_full_control_of(*acl, target.owner_id)) extras.acl = access::encode_acl(*acl);
  return {};
}

}  // namespace

std::string owner_of_new(const Call& call) {
  return api::owner_of_new(call.rules, call.request.caller().account);
}

Result<object::Tags> parse_tagging_header(std::string_view header) {
  if (header.size() > kTaggingHeaderBytesMax) return bad_tagging();
  const Result<Query> parsed = Query::parse(header);
  if (!parsed.ok() || parsed->has("")) return bad_tagging();
  object::Tags tags = parsed->all();
  const Status checked = object::check_tags(tags, object::kObjectTagsMax);
  // In a header, S3 reports an invalid tag character as an encoding error.
  if (!checked.ok() &&
      is_one_of(variant_of(checked.error()),
                {object::variant::kBadTagKeyCharacter, object::variant::kBadTagValueCharacter})) {
    return bad_tagging();
  }
  TRY(checked);
  return tags;
}

Result<object::RetentionMode> parse_retention_mode(std::string_view text) {
  if (text == "GOVERNANCE") return object::RetentionMode::kGovernance;
  if (text == "COMPLIANCE") return object::RetentionMode::kCompliance;
  return invalid_argument("Unknown wormMode directive.")
      .with(error_value::kHeader, "x-amz-object-lock-mode");
}

std::string_view retention_mode_text(object::RetentionMode mode) noexcept {
  return mode == object::RetentionMode::kGovernance ? "GOVERNANCE" : "COMPLIANCE";
}

Status check_lock_integrity(const Call& call, const UploadBody& body,
                            const object::Extras& stated) {
  if (body.has_integrity_check() || call.service.checks == Checks::kLenient) return {};
  TRY_ASSIGN(const std::optional<object::LockConfiguration> lock, object::lock_of(call.bucket));
  if (!lock) return {};
  if (!stated.retention && !stated.legal_hold && !lock->default_retention) return {};
  const bool part = call.operation.is(Trait::kPart);
  return invalid_request("Content-MD5 OR x-amz-checksum- HTTP header is required for Put " +
                         std::string(part ? "Part" : "Object") +
                         " requests with Object Lock parameters");
}

Result<object::Extras> parse_extras(const Call& call) {
  object::Extras extras;
  extras.owner = owner_of_new(call);
  TRY(parse_acl_headers(call, extras));
  const std::string* tagging = call.request.headers().find("x-amz-tagging");
  if (tagging != nullptr) {
    TRY_ASSIGN(extras.tags, parse_tagging_header(*tagging));
    TRY(require(call, "s3:PutObjectTagging", call.request.key()));
  }
  TRY(parse_lock_headers(call, extras));
  return extras;
}

}  // namespace strata::s3
