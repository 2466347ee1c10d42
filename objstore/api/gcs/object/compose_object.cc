// storage.objects.compose: concatenates up to 32 objects.
#include <algorithm>
#include <utility>

#include "common/base/codec/text.h"
#include "common/gateway/ignored.h"
#include "common/gateway/parameters.h"
#include "objstore/api/gcs/call/customer_key.h"
#include "objstore/api/gcs/call/json_members.h"
#include "objstore/api/gcs/call/lazy_crc32c.h"
#include "objstore/api/gcs/call/object_response.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/call/requested_acl.h"
#include "objstore/api/gcs/call/writing.h"
#include "objstore/api/gcs/object/named_version.h"
#include "objstore/api/gcs/object/uploading.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/object/records/versioning.h"

namespace strata::gcs {

namespace {

constexpr size_t kSourcesMax = 32;

struct ComposeSource {
  std::string name;
  std::optional<uint64_t> generation;
  std::optional<uint64_t> if_generation;
  // These and `generation` are set once the source is found.
  std::string version_id;
  std::string etag;
};

Result<std::vector<ComposeSource>> parse_sources(const Json& document) {
  const auto list = document.find("sourceObjects");
  if (list == document.end() || !list->is_array() || list->empty()) {
    return Error(Code::kInvalidArgument, code::kRequired,
                 "You must provide at least one source component.");
  }
  if (list->size() > kSourcesMax) {
    return invalid("The number of source components provided (" + std::to_string(list->size()) +
                   ") exceeds the maximum (32).");
  }
  std::vector<ComposeSource> sources;
  for (const Json& item : *list) {
    ComposeSource source;
    source.name = text_in(item, "name");
    if (source.name.empty()) return invalid("A source component has no name.");
    TRY_ASSIGN(source.generation, long_in(item, "generation"));
    TRY_ASSIGN(source.if_generation,
               long_in(member_in(item, "objectPreconditions"), "ifGenerationMatch"));
    sources.push_back(std::move(source));
  }
  return sources;
}

bool keeps_versions(const Call& call) {
  return object::versioning_of(call.bucket) != object::Versioning::kNever;
}

// The references outlive the task.
async::Task<Status> check_source_deletable(const Call& call, const object::ObjectInfo& source) {
  CO_TRY(co_await require(call, "s3:DeleteObject", source.key));
  if (keeps_versions(call)) {
    CO_TRY(co_await require(call, "s3:DeleteObject", source.key, source.generation));
  }
  co_return check_source_unlocked(call, source);
}

// Appends one source's data to the upload. The references outlive the task.
async::Task<Status> append_source(const Call& call, ComposeSource& source, bool deletes,
                                  object::CompleteRequest& complete) {
  CO_TRY(co_await require(call, "s3:GetObject", source.name, source.generation));
  CO_TRY_ASSIGN(object::ObjectInfo info,
                co_await find_object(call, source.name, source.generation));
  if (source.if_generation && *source.if_generation != info.generation) {
    co_return Error(Code::kPreconditionFailed, "on a source component");
  }
  if (deletes) CO_TRY(co_await check_source_deletable(call, info));
  source.generation = info.generation;
  source.version_id = info.version_id;
  source.etag = info.etag;
  // gcloud describes the destination by a source's metadata, whose checksum says nothing of the
  // whole.
  if (!complete.checksums.empty()) {
    const bool known = co_await ensure_crc32c(call, info, complete.customer_key);
    if (known && crc32c_of(info) == codec::to_base64(complete.checksums.front().value)) {
      complete.checksums.clear();
    }
  }
  uint64_t at = 0;
  do {
    const uint64_t bytes = std::min(object::kPartBytesMax, info.size_bytes - at);
    object::CopyPartRequest part;
    part.source_bucket = call.bucket_name;
    part.source_key = source.name;
    part.source_version_id = info.version_id;
    part.source_conditions.if_generation = info.generation;
    if (info.size_bytes > 0) part.range = object::ByteRange{at, at + bytes - 1, std::nullopt};
    part.bucket = call.bucket_name;
    part.key = call.object_name;
    part.upload_id = complete.upload_id;
    part.customer_key = complete.customer_key;
    part.source_customer_key = part.customer_key;
    part.part_number = static_cast<uint32_t>(complete.parts.size()) + 1;
    CO_TRY_ASSIGN(const object::CopyPartResult copied,
                  co_await call.service.store.copy_part(std::move(part)));
    complete.parts.push_back({copied.part.number, copied.part.etag, {}});
    at += bytes;
  } while (at < info.size_bytes);
  co_return Status();
}

// Python's library sends back the object that it replaces, with the checksum that this had.
bool is_sent_back(const Json& destination) {
  return destination.contains("generation") || destination.contains("etag");
}

// All but the upload and its parts.
Result<object::CompleteRequest> compose_request(const Call& call, const Json& destination) {
  object::CompleteRequest complete;
  complete.cause = call.cause;
  complete.bucket = call.bucket_name;
  complete.key = call.object_name;
  complete.any_part_size = true;
  TRY_ASSIGN(complete.conditions, write_conditions(call));
  TRY_ASSIGN(complete.customer_key, customer_key(call.head.headers));
  if (is_sent_back(destination)) return complete;
  TRY_ASSIGN(const std::string crc32c, checksum_in(destination, "crc32c", kCrc32cBytes));
  if (!crc32c.empty()) {
    complete.checksums.push_back({digest::ChecksumAlgorithm::kCrc32c, crc32c, false, 0});
  }
  return complete;
}

// The destination's checksum, unless it was only sent back with the stored object. The references
// outlive the task.
async::Task<std::string> intended_crc32c(const Call& call, const Json& destination) {
  std::string stated = text_in(destination, "crc32c");
  if (!is_sent_back(destination)) co_return std::move(stated);
  const Result<object::ObjectInfo> replaced =
      co_await find_object(call, call.object_name, std::nullopt);
  if (replaced.ok() && crc32c_of(*replaced) == stated) stated.clear();
  co_return std::move(stated);
}

// deletes: nothing is composed unless the caller may delete every source. The references outlive
// the task.
async::Task<Result<object::ObjectInfo>> compose(const Call& call, object::CompleteRequest complete,
                                                std::vector<ComposeSource>& sources, bool deletes) {
  for (ComposeSource& source : sources) {
    CO_TRY(co_await append_source(call, source, deletes, complete));
  }
  Result<object::ObjectInfo> done =
      co_await call.service.store.complete_upload(std::move(complete));
  co_return std::move(done);
}

// A source may be named twice, or have been replaced, also by the composed object itself.
bool is_gone_already(const Error& error) {
  return error.code == Code::kNotFound || error.code == Code::kPreconditionFailed;
}

// Deletes the generation that was read. As on Google, neither versioning nor soft delete keeps it.
// The references outlive the task.
async::Task<Status> delete_source(const Call& call, const ComposeSource& source) {
  object::ObjectStore& store = call.service.store;
  object::RemoveRequest remove;
  remove.cause = call.cause;
  remove.bucket = call.bucket_name;
  remove.key = source.name;
  remove.owner = call.service.owner_in_record(call.caller.account);
  remove.conditions.if_generation = source.generation;
  remove.conditions.if_match = source.etag;  // Azure's appends keep the generation
  // A delete marker would hide a source that got a hold meanwhile.
  remove.conditions.decide = [&call](const object::ObjectInfo* found, object::Extras&) {
    return found == nullptr ? Status() : check_source_unlocked(call, *found);
  };
  // The name goes first, so that no older version becomes current.
  Result<object::Removal> removed = co_await store.remove(remove);
  if (keeps_versions(call) && (removed.ok() || is_gone_already(removed.error()))) {
    remove.version_id = source.version_id;
    removed = co_await store.remove(std::move(remove));
  }
  if (!removed.ok() && !is_gone_already(removed.error())) co_return removed.error();
  object::SoftDeletedName kept{call.bucket_name, source.name, *source.generation};
  const Status purged = co_await store.purge_soft_deleted(std::move(kept));
  if (!purged.ok() && !is_gone_already(purged.error())) co_return purged;
  co_return Status();
}

}  // namespace

ResponseTask compose_object(const Call& call) {
  CO_TRY_ASSIGN(const Json document, co_await read_document(call));
  CO_TRY_ASSIGN(std::vector<ComposeSource> sources, parse_sources(document));
  CO_TRY_ASSIGN(const std::optional<bool> deletes, flag_in(document, "deleteSourceObjects"));
  NewObject create;
  create.name = call.object_name;
  create.extras.owner = owner_of_new(call);
  Json destination = document.value("destination", Json::object());
  if (destination.is_null()) destination = Json::object();
  if (!destination.is_object()) co_return invalid("Invalid value for destination.");
  CO_TRY(apply_object_json(destination, UpdateMode::kPatch, create.attributes, create.extras));
  const std::string_view predefined = predefined_of_destination(call);
  for (const ComposeSource& source : sources) {
    const std::string from = call.bucket_name + "/" + source.name;
    CO_TRY(co_await require_write(call, call.object_name, predefined, destination, from));
  }
  apply_default_class(call, destination, create.attributes, create.extras);
  create.kms_key = text_in(destination, "kmsKeyName");
  CO_TRY(apply_new_acl(call, predefined, destination, create.extras));
  CO_TRY_ASSIGN(object::CompleteRequest complete, compose_request(call, destination));
  const std::string intended = co_await intended_crc32c(call, destination);
  CO_TRY_ASSIGN(const object::UploadInfo upload, co_await begin_parts(call, std::move(create)));
  complete.upload_id = upload.upload_id;
  const Result<object::ObjectInfo> done =
      co_await compose(call, std::move(complete), sources, deletes.value_or(false));
  if (!done.ok()) {
    const Status aborted = co_await call.service.store.abort_upload(
        call.bucket_name, call.object_name, upload.upload_id);
    (void)aborted;  // if the abort fails, the upload expires later
    co_return done.error();
  }
  if (!intended.empty() && intended != crc32c_of(*done)) {
    gateway::note_ignored(call.summary, gateway::ParameterLocation::kBody, "destination.crc32c");
  }
  if (deletes.value_or(false)) {
    for (const ComposeSource& source : sources) CO_TRY(co_await delete_source(call, source));
  }
  co_return object_response(call, *done);
}

}  // namespace strata::gcs
