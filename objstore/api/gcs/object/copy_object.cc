// storage.objects.copy, rewrite and move.
//
// An object within the store's and the client's per-call limits is copied in one call. A larger one
// becomes a multipart upload that grows with each call; its session is the rewrite token.
#include <algorithm>
#include <utility>

#include "objstore/api/gcs/call/customer_key.h"
#include "objstore/api/gcs/call/object_response.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/call/requested_acl.h"
#include "objstore/api/gcs/call/writing.h"
#include "objstore/api/gcs/object/named_version.h"
#include "objstore/api/gcs/object/uploading.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/object/records/archive.h"
#include "objstore/object/records/version_id.h"
#include "objstore/object/records/versioning.h"
#include "objstore/object/rename.h"

namespace strata::gcs {

namespace {

constexpr uint64_t kBytesOfOneCall = 2 * kGiB;
constexpr uint64_t kCallBytesMin = kMiB;

// Ties the copy to the version that was found, in case the source is overwritten meanwhile.
Result<object::Conditions> conditions_on(const Call& call, const object::ObjectInfo& source) {
  TRY_ASSIGN(object::Conditions conditions, source_conditions(call));
  if (conditions.if_generation.value_or(source.generation) != source.generation) {
    return Error(Code::kPreconditionFailed, "on the source's generation");
  }
  conditions.if_generation = source.generation;
  return conditions;
}

// The target takes the source's metadata, unless the request supplies its own.
Status describe_target(const Json& document, const object::ObjectInfo& source, NewObject& target) {
  if (!describes_object(document)) {
    target.attributes = source.attributes;
    target.attributes.storage_class.clear();
    target.attributes.website_redirect_location.clear();
    target.extras.custom_time = source.extras.custom_time;
    target.extras.custom_micros = source.extras.custom_micros;
    return {};
  }
  TRY(apply_object_json(document, UpdateMode::kPatch, target.attributes, target.extras));
  if (target.attributes.content_type.empty()) {
    target.attributes.content_type = source.attributes.content_type;
  }
  return {};
}

// Only a caller who may set an ACL takes one to another name, and a public one only to a name that
// the caller could make public.
async::Task<Result<bool>> may_keep_acl(const Call& to, const Json& document, std::string_view from,
                                       const CopyPlan& copying) {
  const std::string& encoded = copying.source.extras.acl;
  CO_TRY_ASSIGN(
      const access::Decision decision,
      api::decide(requester_of(to), {to.rules, "s3:PutObjectAcl", to.object_name}, nullptr));
  if (!decision.allowed || encoded.empty()) co_return decision.allowed;
  CO_TRY_ASSIGN(const access::Acl acl, access::decode_acl(encoded));
  if (!access::is_public(acl)) co_return true;
  if (!check_public(*to.bucket.settings, acl).ok()) co_return false;
  const Status allowed = co_await require_write(to, to.object_name, "publicRead", document, from,
                                                std::nullopt, copying.target.kms_key);
  co_return allowed.ok();
}

// A moved object keeps its KMS key and its ACL, unless the request names others. The destination's
// rules apply to them as if it had named these.
async::Task<Status> keep_protection(const Call& to, const Json& document, std::string_view from,
                                    CopyPlan& copying) {
  const object::Extras& source = copying.source.extras;
  NewObject& target = copying.target;
  const std::string_view predefined = predefined_of_destination(to);
  const std::string key = kms_key_in(source);
  if (!key.empty() && target.kms_key.empty() &&
      to.head.headers.find("x-goog-encryption-key") == nullptr) {
    target.kms_key = key;
    CO_TRY(
        co_await require_write(to, to.object_name, predefined, document, from, std::nullopt, key));
  }
  const bool names_acl = !predefined.empty() || document.contains("acl");
  if (names_acl || !to.rules.access->acls_count()) co_return Status();
  CO_TRY_ASSIGN(const bool keeps, co_await may_keep_acl(to, document, from, copying));
  if (!keeps) co_return Status();
  target.extras.acl = source.acl;
  target.extras.owner = source.owner;
  co_return Status();
}

async::Task<Result<CopyPlan>> plan_copy(const Call& call, const Call& to) {
  CO_TRY_ASSIGN(const std::optional<uint64_t> generation,
                generation_of(call.query, "sourceGeneration"));
  CO_TRY(co_await require(call, "s3:GetObject", call.object_name, generation));
  CO_TRY_ASSIGN(const Json document, co_await read_document(call));
  const std::string_view predefined = predefined_of_destination(call);
  const std::string from = call.bucket_name + "/" + call.object_name;
  CO_TRY(co_await require_write(to, to.object_name, predefined, document, from));
  CopyPlan copying;
  copying.by_generation = generation.has_value();
  CO_TRY_ASSIGN(copying.source, co_await find_object(call, call.object_name, generation));
  copying.target.name = to.object_name;
  copying.target.extras.owner = owner_of_new(to);
  copying.target.kms_key = text_in(document, "kmsKeyName");
  CO_TRY(describe_target(document, copying.source, copying.target));
  if (call.operation.handler == move_object && !describes_object(document)) {
    object::set_online_class(copying.source.attributes.storage_class, copying.target.attributes,
                             copying.target.extras);
  } else {
    apply_default_class(to, document, copying.target.attributes, copying.target.extras);
  }
  CO_TRY(apply_new_acl(to, predefined, document, copying.target.extras));
  if (call.operation.handler == move_object) {
    CO_TRY(co_await keep_protection(to, document, from, copying));
  }
  CO_TRY_ASSIGN(copying.target.conditions, write_conditions(call));
  co_return std::move(copying);
}

async::Task<Result<object::CopyRequest>> copy_request(const Call& from, const Call& to,
                                                      CopyPlan& copying) {
  object::CopyRequest copy;
  copy.cause = to.cause;
  copy.source_bucket = from.bucket_name;
  copy.source_key = from.object_name;
  copy.bucket = to.bucket_name;
  copy.key = to.object_name;
  if (copying.by_generation) copy.source_version_id = copying.source.version_id;
  const api::Requester requester = requester_of(to);
  copy.may_copy_tags = co_await api::may_copy_tags(requester, to.rules, copy, from.rules);
  copy.source_version_id = copying.source.version_id;
  CO_TRY_ASSIGN(copy.source_conditions, conditions_on(to, copying.source));
  copy.conditions = std::move(copying.target.conditions);
  copy.extras = std::move(copying.target.extras);
  copy.attributes = std::move(copying.target.attributes);
  copy.checksum_algorithm = digest::ChecksumAlgorithm::kCrc32c;
  CO_TRY_ASSIGN(copy.source_customer_key, customer_key(to.head.headers, KeyOf::kCopySource));
  CO_TRY_ASSIGN(copy.encryption, encryption_of_new(to, copying.target.kms_key));
  co_return std::move(copy);
}

struct RewriteProgress {
  uint64_t rewritten = 0;
  std::string token;  // the rewrite token, until done
  std::optional<object::ObjectInfo> done;
};

Error source_changed() {
  return {Code::kPreconditionFailed, "the source changed since the rewrite began"};
}

// Resumes the session in rewriteToken, or starts a new one.
async::Task<Result<UploadSession>> rewrite_session(const Call& to, CopyPlan& copying) {
  const std::string_view token = to.query.get("rewriteToken");
  if (!token.empty()) {
    CO_TRY_ASSIGN(UploadSession begun,
                  to.service.sessions.open(token, to.bucket_name, to.object_name));
    if (begun.source_generation == copying.source.generation) co_return std::move(begun);
    co_return source_changed();
  }
  CO_TRY_ASSIGN(UploadSession session, co_await begin_session(to, std::move(copying.target)));
  session.source_generation = copying.source.generation;
  co_return std::move(session);
}

async::Task<Status> copy_piece(const Call& call, const CopyPlan& copying,
                               object::ResumableUpload& upload, uint64_t bytes) {
  object::CopyPartRequest part;
  part.source_bucket = call.bucket_name;
  part.source_key = call.object_name;
  part.source_version_id = copying.source.version_id;
  CO_TRY_ASSIGN(part.source_conditions, conditions_on(call, copying.source));
  part.range = object::ByteRange{upload.bytes(), upload.bytes() + bytes - 1, std::nullopt};
  CO_TRY_ASSIGN(part.source_customer_key, customer_key(call.head.headers, KeyOf::kCopySource));
  const Status copied = co_await upload.append_copy(std::move(part));
  if (copied.ok() || copied.error().reason != object::kReasonOvertaken) co_return copied;
  // Another call with the same token has already copied this part.
  co_return co_await upload.refresh();
}

async::Task<Result<RewriteProgress>> continue_rewrite(const Call& call,
                                                      const UploadSession& session,
                                                      const CopyPlan& copying, uint64_t most) {
  object::ResumableUpload upload = upload_of(call, session);
  CO_TRY(co_await upload.refresh());
  const uint64_t size = copying.source.size_bytes;
  const uint64_t piece = std::min(most, size - std::min(size, upload.bytes()));
  if (piece > 0) CO_TRY(co_await copy_piece(call, copying, upload, piece));
  RewriteProgress out;
  out.rewritten = upload.bytes();
  if (out.rewritten < size) {
    out.token = call.service.sessions.token_of(session);
    co_return std::move(out);
  }
  if (out.rewritten > size) co_return source_changed();
  object::CompleteRequest complete;
  complete.cause = call.cause;
  complete.conditions = session.conditions;
  CO_TRY_ASSIGN(out.done, co_await upload.complete(std::move(complete)));
  co_return std::move(out);
}

// One rewrite step: copies the whole object if it has at most `most` bytes, else the next portion.
async::Task<Result<RewriteProgress>> rewrite(const Call& call, const Call& to, CopyPlan copying,
                                             uint64_t most) {
  RewriteProgress out;
  out.rewritten = copying.source.size_bytes;
  if (out.rewritten <= most && to.query.get("rewriteToken").empty()) {
    CO_TRY_ASSIGN(out.done, co_await copy_at_once(call, to, copying));
    co_return std::move(out);
  }
  CO_TRY_ASSIGN(const UploadSession session, co_await rewrite_session(to, copying));
  Result<RewriteProgress> some = co_await continue_rewrite(call, session, copying, most);
  if (some.ok()) co_return std::move(some);
  Error why = std::move(some).error();
  CO_TRY_ASSIGN(out.done, co_await outcome_of_failed(to, session, std::move(why)));
  co_return std::move(out);
}

std::string rewrite_json(const RewriteProgress& rewriting, uint64_t size, const Call& to) {
  JsonWriter out;
  out.open().text("kind", "storage#rewriteResponse");
  out.long_number("totalBytesRewritten", rewriting.rewritten).long_number("objectSize", size);
  out.boolean("done", rewriting.done.has_value());
  if (rewriting.done) {
    out.raw("resource", visible_json(to, *rewriting.done, object_context_of(to), api::Seen::kRead));
  } else {
    out.text("rewriteToken", rewriting.token);
  }
  out.close();
  return std::move(out).take();
}

// Refuses now what the delete would refuse after the copy: undoing the copy would not bring back
// what it replaced.
async::Task<Status> check_source_can_go(const Call& call, const CopyPlan& copying) {
  if (copying.by_generation) {
    const Result<object::ObjectInfo> live =
        co_await find_object(call, call.object_name, std::nullopt);
    if (!live.ok() && live.error().code != Code::kNotFound) co_return live.error();
    if (!live.ok() || live->generation != copying.source.generation) {
      co_return Error(Code::kPreconditionFailed, "only the live generation can be moved");
    }
  }
  // With versioning the source becomes noncurrent. Without, the version "null" goes, live or not.
  if (object::versioning_of(call.bucket) == object::Versioning::kEnabled) co_return Status();
  if (copying.source.version_id == object::kNullVersion) {
    co_return check_source_unlocked(call, copying.source);
  }
  object::VersionName name{call.bucket_name, call.object_name, std::string(object::kNullVersion)};
  const Result<object::ObjectInfo> older = co_await call.service.store.describe(std::move(name));
  if (!older.ok()) co_return older.error().code == Code::kNotFound ? Status() : older.error();
  co_return older->delete_marker ? Status() : check_source_unlocked(call, *older);
}

ResponseTask move_now(const Call& call) {
  CO_TRY_ASSIGN(const api::Bucket same, co_await call.service.find_bucket(call.bucket_name));
  const Call to = call.at(same, call.third_name);
  if (call.third_name == call.object_name) co_return invalid("An object moves to another name.");
  CO_TRY_ASSIGN(CopyPlan copying, co_await plan_copy(call, to));
  CO_TRY(co_await check_source_can_go(call, copying));
  CO_TRY_ASSIGN(object::CopyRequest copy, co_await copy_request(call, to, copying));
  object::RemoveRequest remove;
  remove.cause = call.cause;
  remove.bucket = call.bucket_name;
  remove.key = call.object_name;
  remove.conditions.if_generation = copying.source.generation;
  remove.conditions.if_metageneration = copying.source.metageneration;  // a patch, or an append
  remove.owner = call.service.owner_in_record(call.caller.account);
  CO_TRY_ASSIGN(
      const object::ObjectInfo info,
      co_await object::rename_object(call.service.store, std::move(copy), std::move(remove)));
  co_return object_response(call, info);
}

}  // namespace

async::Task<Result<object::ObjectInfo>> copy_at_once(const Call& from, const Call& to,
                                                     CopyPlan& copying) {
  CO_TRY_ASSIGN(object::CopyRequest copy, co_await copy_request(from, to, copying));
  CO_TRY_ASSIGN(object::CopyResult done, co_await to.service.store.copy(std::move(copy)));
  co_return std::move(done.info);
}

ResponseTask copy_object(const Call& call) {
  CO_TRY_ASSIGN(const api::Bucket destination, co_await call.service.find_bucket(call.third_name));
  const Call to = call.at(destination, call.fourth_name);
  CO_TRY_ASSIGN(CopyPlan copying, co_await plan_copy(call, to));
  if (copying.source.size_bytes > object::kSinglePutBytesMax) {
    co_return invalid("Copy spanning more than 5 GiB: use rewrite.");
  }
  CO_TRY_ASSIGN(const object::ObjectInfo info, co_await copy_at_once(call, to, copying));
  co_return object_response(to, info);
}

ResponseTask move_object(const Call& call) {
  return call.service.responses->run_once(call, move_now);
}

ResponseTask rewrite_object(const Call& call) {
  CO_TRY_ASSIGN(const std::optional<uint64_t> wanted,
                call.query.number("maxBytesRewrittenPerCall"));
  if (wanted && (*wanted < kCallBytesMin || *wanted % kCallBytesMin != 0)) {
    co_return invalid("maxBytesRewrittenPerCall is a multiple of 1 MiB.");
  }
  const uint64_t most = std::min(wanted.value_or(kBytesOfOneCall), kBytesOfOneCall);
  CO_TRY_ASSIGN(const api::Bucket destination, co_await call.service.find_bucket(call.third_name));
  const Call to = call.at(destination, call.fourth_name);
  CO_TRY_ASSIGN(CopyPlan copying, co_await plan_copy(call, to));
  const uint64_t size = copying.source.size_bytes;
  CO_TRY_ASSIGN(const RewriteProgress done, co_await rewrite(call, to, std::move(copying), most));
  co_return json_response(rewrite_json(done, size, to));
}

}  // namespace strata::gcs
