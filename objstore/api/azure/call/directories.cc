// Gives the object store Azure's rules for directories.
#include "objstore/api/azure/call/directories.h"

#include <utility>

#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/directory_mark.h"
#include "objstore/api/azure/call/path_access.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/object/conditions.h"

namespace strata::azure {

namespace {

bool is_stored_directory(const object::ObjectInfo& info) {
  const Result<BlobState> state = state_of(info);
  return state.ok() && state->directory;
}

object::Extras directory_extras(const Call& call, const BlobState& state) {
  object::Extras extras;
  extras.owner = owner_of_new(call);
  extras.azure = encode(state);
  return extras;
}

object::Hierarchy rules_of_parents(const Call& call) {
  object::Hierarchy rules;
  rules.is_directory = is_stored_directory;
  rules.may_make = [&call](std::string_view path) {
    const Result<access::Decision> decision =
        api::decide(requester_of(call), {call.rules, "s3:PutObject", path}, nullptr);
    return decision.ok() && decision->allowed;
  };
  return rules;
}

async::Task<Result<uint64_t>> remove_directory(const Call& call, const BlobConditions& conditions,
                                               bool recursive) {
  object::RemoveTreeRequest remove;
  remove.tree = {call.bucket.name, call.target.blob};
  remove.owner = call.service.owner_in_record(call.identity.caller.account);
  remove.cause = call.cause;
  uint64_t generation = 0;
  remove.decide = [&](const object::TreeState& tree) -> Result<object::TreeDepth> {
    TRY_ASSIGN(const Path path, path_of(tree));
    // If it is a file now, nothing was there a moment ago.
    if (!path.directory) return refuse(code::kBlobNotFound);
    if (tree.has_children && !recursive) {
      return refuse(call.operation.of_data_lake ? code::kDirectoryNotEmpty : "DirectoryIsNotEmpty");
    }
    TRY(check_path(call, conditions, path));
    if (tree.has_keys) TRY(require_below(call, call.identity, call.target.blob));
    if (path.info) generation = path.info->generation;
    return object::TreeDepth::kRecursive;
  };
  remove.check = [&call](const object::ObjectInfo& info) {
    return api::require_of(requester_of(call), {call.rules, "s3:DeleteObject", info.key},
                           &info.extras);
  };
  object::Trees trees(call.service.store);
  CO_TRY(co_await trees.remove(remove));
  co_return generation;
}

}  // namespace

Result<Path> path_of(const object::TreeState& tree) {
  if (!tree.root) return Path{tree.has_keys, {}, {}};
  TRY_ASSIGN(const BlobState state, state_of(*tree.root));
  return Path{state.directory, tree.root, state};
}

async::Task<Result<bool>> has_keys_below(const Call& call, const std::string& key) {
  object::ListRequest below{call.bucket.name, key + "/", "", "", 1};
  CO_TRY_ASSIGN(const object::ListPage children,
                co_await call.service.store.list(std::move(below)));
  co_return !children.objects.empty();
}

Status check_path(const Call& call, BlobConditions conditions, const Path& path, Change change) {
  std::optional<object::ObjectInfo> implied;
  if (path.directory && !path.info) {
    if (change != Change::kNewVersion) {
      implied = implied_directory({}, call.bucket.created);
    } else if (conditions.if_match &&
               object::etag_list_matches(*conditions.if_match, kEtagOfPrefix, false)) {
      conditions.if_match.reset();  // for a new path it has an entity tag, but is not in the way
    }
  }
  const std::optional<object::ObjectInfo>& info = path.info ? path.info : implied;
  return check_write(conditions, info ? &*info : nullptr, path.state, call.now(), change);
}

Status require_below(const Call& call, const Identity& who, const std::string& path) {
  if (who.sas && who.sas->resource == "b") return refuse(code::kAuthorizationFailure);
  api::ConditionValues stated;
  stated.values.set("prefix", path.empty() ? path : path + "/");
  return api::require_of(requester_of(call), {call.rules, "s3:ListBucket", {}, {}, &stated},
                         nullptr);
}

std::shared_ptr<const object::Hierarchy> hierarchy_of(const Call& call) {
  const bool hierarchical = call.service.account.hierarchical;
  if (!hierarchical && !call.operation.of_data_lake) return nullptr;
  auto rules = std::make_shared<object::Hierarchy>(rules_of_parents(call));
  rules->refuses_conflicts = hierarchical;
  rules->new_directory = [&call](const object::ObjectInfo* above) -> Result<object::Extras> {
    TRY_ASSIGN(const BlobState parent,
               above != nullptr ? state_of(*above) : root_state(call.bucket));
    const unsigned umask = parse_octal_mode(call.headers().get("x-ms-umask")).value_or(kUsualUmask);
    return directory_extras(call,
                            new_directory_state(parent, {creator_of(call.identity), {}, umask}));
  };
  return rules;
}

async::Task<void> store_parents(const Call& call, std::string path) {
  const object::TreeName name{call.bucket.name, std::move(path)};
  object::Hierarchy rules = rules_of_parents(call);
  // They keep the permissions that they showed while implied.
  rules.new_directory = [&call](const object::ObjectInfo*) {
    BlobState state;
    state.directory = true;
    return directory_extras(call, state);
  };
  object::Trees trees(call.service.store);
  const Status stored = co_await trees.store_implied_parents(name, rules);
  (void)stored;  // a full disk must not stop a delete
}

async::Task<Result<uint64_t>> remove_path(const Call& call, object::RemoveRequest file,
                                          bool recursive) {
  CO_TRY_ASSIGN(const BlobConditions conditions, parse_conditions(call));
  const object::TreeName name{call.bucket.name, call.target.blob};
  object::Trees trees(call.service.store);
  CO_TRY_ASSIGN(const object::TreeState tree, co_await trees.state(name));
  CO_TRY_ASSIGN(const Path path, path_of(tree));
  if (!path.exists()) co_return refuse(code::kBlobNotFound);
  if (call.service.account.hierarchical) co_await store_parents(call, name.path);
  if (path.directory) {
    if (path.info && file.snapshots == object::Snapshots::kForbid) {
      CO_TRY_ASSIGN(const std::vector<object::ObjectInfo> snapshots,
                    co_await call.service.composed.snapshots(name.bucket, name.path));
      if (!snapshots.empty()) co_return refuse(object::reason::kHasSnapshots);
    }
    Result<uint64_t> removed = co_await remove_directory(call, conditions, recursive);
    co_return removed;
  }
  uint64_t generation = 0;
  StateEdit still_a_file = [&generation](const object::ObjectInfo* info, BlobState& state) {
    generation = info->generation;
    return state.directory ? refuse(code::kBlobNotFound) : Status();
  };
  file.conditions =
      conditions_of_change(conditions, call.now(), Change::kOfVersion, std::move(still_a_file));
  CO_TRY(co_await call.service.store.remove(std::move(file)));
  co_return generation;
}

ResponseTask change_path(const Call& call) {
  if (call.service.account.hierarchical) {
    const object::TreeName name{call.bucket.name, call.target.blob};
    object::Trees trees(call.service.store);
    CO_TRY_ASSIGN(const object::TreeState tree, co_await trees.state(name));
    std::string below = name.prefix();
    if (!tree.root && tree.has_keys) co_await store_parents(call, std::move(below));
  }
  Result<Response> changed = co_await call.operation.handler(call);
  co_return std::move(changed);
}

// A move changes the bucket's settings, so the lock is needed only if that happens again and again.
ResponseTask list_atomically(const Call& call) {
  std::shared_ptr<const object::BucketSettings> before = call.bucket.settings;
  for (int attempt = 0; attempt < 2; ++attempt) {
    Result<Response> page = co_await call.operation.handler(call);
    CO_TRY_ASSIGN(const object::BucketInfo after,
                  co_await call.service.store.bucket(call.bucket.name));
    if (std::exchange(before, after.settings) == after.settings) co_return std::move(page);
  }
  object::Trees trees(call.service.store);
  CO_TRY_ASSIGN(const object::TreeLock lock, co_await trees.lock(call.bucket.name));
  Result<Response> last = co_await call.operation.handler(call);
  co_return std::move(last);
}

}  // namespace strata::azure
