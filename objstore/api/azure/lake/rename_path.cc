// Path Create with x-ms-rename-source: a file or a directory gets another name.
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/blob_name.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/path_headers.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/lake/directory.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/rename.h"

namespace strata::azure {

namespace {

constexpr size_t kMovedAtOnce = 1000;

// "/FILESYSTEM/PATH", encoded, perhaps with a signature.
Result<std::string> source_path(const Call& call) {
  std::string_view text = call.headers().get("x-ms-rename-source");
  text = text.substr(0, text.find('?'));
  const std::optional<std::string> decoded = codec::uri_decode(text);
  if (!decoded || !codec::is_utf8(*decoded)) return bad_header("x-ms-rename-source");
  const std::string path = clean_path(*decoded);
  const size_t slash = path.find('/');
  if (slash == std::string::npos || path.substr(0, slash) != call.target.container) {
    return not_supported("A rename into another filesystem");
  }
  return clean_path(std::string_view(path).substr(slash));
}

// A SAS for the destination does not cover the source. The source's own SAS, or else the request's,
// must allow moving or deleting it.
Result<Identity> mover_of(const Call& call, const std::string& from) {
  static constexpr gateway::Operation kDeleteSource{"Path Create", gateway::presets::kDeletes,
                                                    "s3:DeleteObject"};
  static constexpr OperationInfo kMoveAway{kDeleteSource, Level::kBlob, "PUT", "", "", "",
                                           nullptr,       "md"};
  if (!call.identity.sas) return call.identity;
  std::string_view field = call.headers().get("x-ms-rename-source");
  take_until(field, '?');
  TRY_ASSIGN(const gateway::Parameters own, parse_query(field));
  const gateway::Parameters& query = has_sas(own) ? own : call.query;
  Target source = call.target;
  source.blob = from;
  TRY_ASSIGN(Identity mover, call.service.authenticator.identify_url(call.head, source, query));
  TRY(authorize_sas({call.service, kMoveAway, call.head, source, query, mover, call.body,
                     call.bucket, call.rules, call.settings}));
  return mover;
}

// seen: the version on which the source conditions were evaluated, with the attributes that it is
// to have; null: the current one, as it is.
async::Task<Result<object::ObjectInfo>> move_blob(const Call& call, std::string from,
                                                  std::string to, object::Conditions conditions,
                                                  const object::ObjectInfo* seen = nullptr) {
  const object::VersionName name{call.bucket.name, from, {}};
  const object::VersionName new_name{call.bucket.name, to, {}};
  api::ConditionValues stated;
  stated.values.set("x-amz-copy-source", call.bucket.name + "/" + from);
  CO_TRY(co_await require(call, "s3:GetObject", name));
  CO_TRY(co_await require(call, "s3:DeleteObject", name));
  CO_TRY(co_await require(call, "s3:PutObject", new_name, &stated));
  CO_TRY_ASSIGN(const object::ObjectInfo info, co_await call.service.store.describe(name));
  if (seen != nullptr && etag_of(*seen) != etag_of(info)) {
    co_return refuse(code::kSourceConditionNotMet);
  }
  object::CopyRequest copy;
  copy.cause = call.cause;
  copy.source_bucket = call.bucket.name;
  copy.source_key = from;
  copy.source_conditions.if_generation = info.generation;
  copy.source_conditions.if_metageneration = info.metageneration;
  copy.bucket = call.bucket.name;
  copy.key = std::move(to);
  copy.conditions = std::move(conditions);
  copy.attributes = seen != nullptr ? seen->attributes : info.attributes;
  copy.attributes->storage_class = info.attributes.storage_class;  // entity tags do not cover it
  copy.from_archive = true;  // an archived blob stays archived
  copy.extras.restore = info.extras.restore;
  const api::Requester requester = requester_of(call);
  copy.may_copy_tags = co_await api::may_copy_tags(requester, call.rules, copy, call.rules);
  copy.extras.owner = owner_of_new(call);
  copy.extras.azure = info.extras.azure;
  CO_TRY_ASSIGN(copy.encryption, encryption_of_new(call));
  object::RemoveRequest remove;
  remove.cause = call.cause;
  remove.bucket = call.bucket.name;
  remove.key = std::move(from);
  remove.discards_blocks = true;
  remove.conditions.if_generation = info.generation;
  remove.conditions.if_metageneration = info.metageneration;  // an append changes only this
  Result<object::ObjectInfo> renamed =
      co_await object::rename_object(call.service.store, std::move(copy), std::move(remove));
  co_return std::move(renamed);
}

async::Task<Status> move_below(const Call& call, const std::string& from, const std::string& to) {
  for (;;) {
    CO_TRY_ASSIGN(const object::ListPage page, co_await list_below(call, from, kMovedAtOnce));
    if (page.objects.empty()) co_return Status();
    for (const object::ListedObject& listed : page.objects) {
      const std::string key(listed.key);
      std::string target = to + key.substr(from.size());
      object::Conditions none;
      CO_TRY(co_await move_blob(call, key, std::move(target), std::move(none)));
    }
  }
}

// Finds the source and checks its lease and the x-ms-source-* conditions.
async::Task<Result<Path>> find_moved(const Call& call, const std::string& from) {
  const object::VersionName name{call.bucket.name, from, {}};
  CO_TRY(co_await require(call, "s3:DeleteObject", name));
  CO_TRY_ASSIGN(BlobConditions conditions, parse_conditions(call.headers(), "x-ms-source-"));
  if (conditions.tags) CO_TRY(co_await require(call, "s3:GetObjectTagging", name));
  CO_TRY_ASSIGN(Path source, co_await find_path(call, from));
  const Status holds = check_path(std::move(conditions), source, call.now());
  if (holds.ok()) co_return std::move(source);
  const bool unmet = holds.error().reason == code::kConditionNotMet;
  co_return unmet ? refuse(code::kSourceConditionNotMet) : holds.error();
}

// The properties in the request replace those of the source.
Status apply_rename_headers(const Call& call, Path& source) {
  note_ignored_headers(call, {"x-ms-permissions", "x-ms-umask"});
  if (ascii_iequals(call.query.get("mode"), "posix")) note_ignored_query(call, "mode");
  if (!source.info) {
    note_ignored_headers(call, {"x-ms-properties", "x-ms-content-", "x-ms-cache-control"});
    return {};
  }
  object::Attributes& attributes = source.info->attributes;
  if (const std::string_view text = call.headers().get("x-ms-properties"); !text.empty()) {
    TRY_ASSIGN(attributes.user_metadata, parse_properties(text));
  }
  BlobState with_md5;  // the data stays, and so does its MD5
  TRY(apply_path_content(call.headers(), attributes, with_md5));
  // The store would find a fault only after a directory's contents have moved.
  return object::check_attributes(attributes);
}

// A flush must not extend the renamed file by what was appended to the one that it replaced.
async::Task<Status> discard_appended(const Call& call) {
  object::VersionName name = call.current();
  std::string id = object::UploadId::of_blocks().to_text();
  const Status done = co_await call.service.store.abort_upload(std::move(name.bucket),
                                                               std::move(name.key), std::move(id));
  if (!done.ok() && done.error().code != Code::kNotFound) co_return done.error();
  co_return Status();
}

}  // namespace

ResponseTask rename_path(const Call& call) {
  CO_TRY_ASSIGN(const std::string written, source_path(call));
  const std::string& to = call.target.blob;
  CO_TRY_ASSIGN(const Identity mover, mover_of(call, written));
  CO_TRY_ASSIGN(const std::string from, co_await key_of_name(call, mover, written));
  CO_TRY_ASSIGN(Path source, co_await find_moved(call, from));
  CO_TRY(apply_rename_headers(call, source));
  if (to == from || to.starts_with(from + "/")) co_return refuse(code::kPathExists);
  CO_TRY_ASSIGN(BlobConditions conditions, parse_conditions(call));
  if (has_backslash(from)) CO_TRY(co_await pin_name(call, from));
  if (source.directory) {
    CO_TRY_ASSIGN(const bool taken, co_await has_children(call, to));
    if (taken) co_return refuse(code::kPathExists);
    const Result<Path> there = co_await find_path(call, to);
    if (!there.ok() && there.error().code != Code::kNotFound) co_return there.error();
    CO_TRY(check_path(conditions, there.ok() ? *there : Path(), call.now(), Change::kNewVersion));
    CO_TRY(require_below(call, mover, from));
    CO_TRY(require_below(call, call.identity, from));
    CO_TRY(co_await move_below(call, from, to));
  }
  Response response = empty_response(201);
  if (!source.info) co_return std::move(response);
  const BlobState moved = source.state;
  StateEdit edit = [&moved](const object::ObjectInfo* before, BlobState& state) -> Status {
    if (before != nullptr) {
      TRY_ASSIGN(const BlobState older, state_of(*before));
      if (older.directory != moved.directory) return refuse(code::kPathExists);
    }
    state = moved;
    state.lease = Lease();
    return {};
  };
  object::Conditions rules =
      conditions_of_change(std::move(conditions), call.now(), Change::kNewVersion, std::move(edit));
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await move_blob(call, from, to, std::move(rules), &*source.info));
  CO_TRY(co_await discard_appended(call));
  co_return changed_response(201, info);
}

}  // namespace strata::azure
