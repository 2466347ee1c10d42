// Path Create with x-ms-rename-source: a file or a directory gets another name.
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/blob_name.h"
#include "objstore/api/azure/call/container_state.h"
#include "objstore/api/azure/call/directories.h"
#include "objstore/api/azure/call/directory_mark.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/path_headers.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/lake/expiry.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

constexpr std::string_view kRenameSource = "x-ms-rename-source";
constexpr gateway::Operation kDeleteSource{"Path Create", gateway::presets::kDeletes,
                                           "s3:DeleteObject"};
// clang-format off
constexpr OperationInfo kMoveAway{kDeleteSource, Level::kBlob, "PUT", "", "", "", nullptr, "md", Trait::kNone, true};
// clang-format on

// What a request to the source itself would have.
struct RenameSource {
  Target target;
  gateway::Parameters query;
  Identity identity;
  api::Bucket bucket;

  [[nodiscard]] Call call(const Call& rename) const {
    return {rename.service, kMoveAway,   rename.head, target,       query,
            identity,       rename.body, bucket.info, bucket.rules, bucket.settings()};
  }
};

// The header is "/FILESYSTEM/PATH", encoded, perhaps with a signature. Azure's C++ SDK sends the
// whole path of its URL, so the account may come first.
async::Task<Status> locate_source(const Call& call, RenameSource& source) {
  std::string_view field = call.headers().get(kRenameSource);
  const std::optional<std::string> decoded = codec::uri_decode(take_until(field, '?'));
  if (!decoded || !codec::is_utf8(*decoded)) co_return bad_header(kRenameSource);
  CO_TRY_ASSIGN(const gateway::Parameters own, parse_query(field));
  source.query = has_sas(own) ? own : call.query;
  source.target = call.target;
  source.target.blob = clean_path(*decoded);
  for (bool may_be_account = true;; may_be_account = false) {
    std::string_view rest = source.target.blob;
    source.target.container = take_until(rest, '/');
    source.target.blob = clean_path(rest);
    if (source.target.blob.empty()) co_return bad_header(kRenameSource);
    std::string name = bucket_of_container(source.target.container);
    Result<api::Bucket> bucket = co_await call.service.find_bucket(std::move(name));
    if (bucket.ok()) {
      source.bucket = std::move(*bucket);
      co_return Status();
    }
    const Code why = bucket.error().code;
    if (why != Code::kNotFound && why != Code::kInvalidArgument) co_return bucket.error();
    if (!may_be_account || source.target.container != call.target.account) {
      co_return refuse("SourcePathNotFound");
    }
  }
}

// A SAS for the destination does not cover the source. The source's own SAS, or else the request's,
// must allow moving or deleting it.
async::Task<Status> admit_source(const Call& call, RenameSource& source) {
  source.identity = call.identity;
  if (call.identity.sas) {
    CO_TRY_ASSIGN(source.identity,
                  call.service.authenticator.identify_url(call.head, source.target, source.query));
  }
  const Call from = source.call(call);
  CO_TRY(authorize_sas(from));
  CO_TRY_ASSIGN(source.target.blob, co_await key_of_name(from, from.identity, from.target.blob));
  const object::VersionName name = from.current();
  CO_TRY(co_await require(from, "s3:DeleteObject", name));
  if (!call.headers().get("x-ms-source-if-tags").empty()) {
    CO_TRY(co_await require(from, "s3:GetObjectTagging", name));
  }
  co_return Status();
}

// The callbacks of the store's move.
class PathRename {
 public:
  PathRename(const Call& from, const Call& to) : from_(from), to_(to) {}

  [[nodiscard]] Result<object::TreeDepth> decide(const object::MoveState& state) const {
    TRY_ASSIGN(const Path source, path_of(state.source));
    if (!source.exists()) return refuse("SourcePathNotFound");
    TRY_ASSIGN(BlobConditions conditions, parse_conditions(to_.headers(), "x-ms-source-"));
    if (const Status holds = check_path(from_, std::move(conditions), source); !holds.ok()) {
      const bool unmet = holds.error().reason == code::kConditionNotMet;
      return unmet ? refuse(code::kSourceConditionNotMet) : holds.error();
    }
    const object::TreeName tree{from_.bucket.name, from_.target.blob};
    if (tree.contains({to_.bucket.name, to_.target.blob})) return refuse("InvalidRenameSourcePath");
    if (state.parent && to_.service.account.hierarchical) {
      TRY_ASSIGN(const Path parent, path_of(*state.parent));
      if (!parent.directory) return refuse("RenameDestinationParentPathNotFound");
    }
    TRY(check_destination(source, state.destination));
    if (!source.directory) return object::TreeDepth::kRootOnly;
    if (!source.info) {
      note_ignored_headers(
          to_, {"x-ms-properties", "x-ms-content-", "x-ms-cache-control", kTransactionIdHeader});
    }
    TRY(require_below(from_, from_.identity, from_.target.blob));
    TRY(require_below(from_, to_.identity, from_.target.blob));
    return object::TreeDepth::kRecursive;
  }

  [[nodiscard]] Status rewrite(const object::ObjectInfo& info, object::ObjectInfo& moved) const {
    TRY(authorize(info, moved.key));
    TRY_ASSIGN(BlobState state, state_of(info));
    state.lease = Lease();
    state.kept.reset();
    keep_directory(to_, state);
    if (moved.key == to_.target.blob) TRY(apply_transaction_id(to_.headers(), state));
    moved.extras.azure = encode(state);
    moved.extras.owner = owner_of_new(to_);
    moved.extras.tags = info.extras.tags;
    moved.extras.restore = info.extras.restore;
    if (moved.key != to_.target.blob) return {};
    // The properties in the request replace those of the source.
    if (const std::string_view text = to_.headers().get("x-ms-properties"); !text.empty()) {
      TRY_ASSIGN(moved.attributes.user_metadata, parse_properties(text));
    }
    BlobState with_md5;  // the data stays, and so does its MD5
    return apply_path_content(to_.headers(), moved.attributes, with_md5);
  }

 private:
  [[nodiscard]] Status check_destination(const Path& source, const object::TreeState& tree) const {
    TRY_ASSIGN(const Path there, path_of(tree));
    TRY_ASSIGN(BlobConditions conditions, parse_conditions(to_));
    TRY(check_path(to_, std::move(conditions), there, Change::kNewVersion));
    const bool occupied = to_.service.account.hierarchical ? there.exists() : !!there.info;
    if (occupied && there.directory != source.directory) {
      return refuse("InvalidSourceOrDestinationResourceType");
    }
    if (source.directory && tree.has_keys) return refuse(code::kPathExists);
    return there.info ? authorize_overwrite(to_) : Status();
  }

  // As for S3's copy and delete.
  [[nodiscard]] Status authorize(const object::ObjectInfo& info, const std::string& key) const {
    const auto of_source = [&](std::string_view action) {
      return api::require_of(requester_of(from_), {from_.rules, action, info.key}, &info.extras);
    };
    api::ConditionValues stated;
    stated.values.set("x-amz-copy-source", from_.bucket.name + "/" + info.key);
    const auto of_destination = [&](std::string_view action) {
      return api::require_of(requester_of(to_), {to_.rules, action, key, {}, &stated}, nullptr);
    };
    TRY(of_source("s3:GetObject"));
    TRY(of_source("s3:DeleteObject"));
    TRY(of_destination("s3:PutObject"));
    if (info.extras.tags.empty()) return {};
    TRY(of_source("s3:GetObjectTagging"));
    return of_destination("s3:PutObjectTagging");
  }

  const Call& from_;
  const Call& to_;
};

}  // namespace

ResponseTask rename_path(const Call& call) {
  RenameSource source;
  CO_TRY(co_await locate_source(call, source));
  CO_TRY(co_await admit_source(call, source));
  const Call from = source.call(call);
  note_ignored_headers(call, {"x-ms-permissions", "x-ms-umask"});
  if (ascii_iequals(call.query.get("mode"), "posix")) note_ignored_query(call, "mode");
  const PathRename rename(from, call);
  object::MoveTreeRequest move;
  move.source = {from.bucket.name, from.target.blob};
  move.destination = {call.bucket.name, call.target.blob};
  move.decide = std::bind_front(&PathRename::decide, &rename);
  move.rewrite = std::bind_front(&PathRename::rewrite, &rename);
  // Hadoop knows a rename whose response it lost by the unchanged entity tag.
  move.keeps_identity = call.service.account.hierarchical;
  move.owner = call.service.owner_in_record(call.identity.caller.account);
  move.cause = call.cause;
  CO_TRY_ASSIGN(move.encryption, encryption_of_new(call));
  CO_TRY_ASSIGN(const ContainerState container, decode_container(*from.bucket.settings));
  if (container.files_expire) CO_TRY(co_await watch_expiry(call));
  if (has_other_spelling(from, from.target.blob)) CO_TRY(co_await pin_name(from, from.target.blob));
  if (call.service.account.hierarchical) co_await store_parents(from, from.target.blob);
  object::Trees trees(call.service.store);
  CO_TRY_ASSIGN(const std::optional<object::ObjectInfo> root, co_await trees.move(move));
  if (!root) co_return empty_response(201);
  co_return changed_response(201, *root);
}

}  // namespace strata::azure
