// Finds and makes the parent directories of a key.
#include "objstore/object/parents.h"

#include <fmt/format.h>

#include "common/base/codec/text.h"
#include "objstore/object/tree_walk.h"

namespace strata::object {
namespace {

Error path_conflict(std::string_view path, bool is_directory) {
  return Error(Code::kConflict, kReasonPathConflict,
               fmt::format("{} is a {}", path, is_directory ? "directory" : "file"));
}

// In "a//b", nothing is named by "a/".
bool can_be_parent(std::string_view path) noexcept {
  return !path.empty() && !path.ends_with('/');
}

// The key's nearest stored ancestor, if it has one.
async::Task<Result<std::optional<ObjectInfo>>> find_ancestor(ObjectStore::Impl& impl,
                                                             const Hierarchy& hierarchy,
                                                             const std::string& bucket,
                                                             const std::string& key) {
  for (std::string_view path = parent_of(key); !path.empty(); path = parent_of(path)) {
    if (!can_be_parent(path)) continue;
    CO_TRY_ASSIGN(MaybeRecord found, co_await impl.read_current(bucket, path));
    if (is_object(found)) {
      ObjectInfo info = found->take_info(std::string(path));
      if (hierarchy.refuses_conflicts && !hierarchy.is_directory(info)) {
        co_return path_conflict(path, false);
      }
      co_return std::optional(std::move(info));
    }
    if (hierarchy.may_make(path)) co_return Error(Code::kBusy, kReasonNoParent, "no parent yet");
  }
  co_return std::optional<ObjectInfo>();
}

async::Task<Status> try_make_directory(ObjectStore::Impl& impl, const Hierarchy& hierarchy,
                                       const TreeName& name, Parents which) {
  store::Mutation mutation;
  mutation.placement = rows::placement(name.bucket, name.path);
  const async::KeyMutex::Guard guard = co_await impl.keys.lock(mutation.placement);
  CO_TRY_ASSIGN(Buckets::LockedBucket locked,
                co_await impl.buckets.lock_bucket(name.bucket, name.path));
  CO_TRY_ASSIGN(const MaybeRecord current,
                co_await impl.read_current(name.bucket, name.path, &mutation));
  if (is_object(current)) co_return Status();
  if (which == Parents::kImplied) {
    CO_TRY_ASSIGN(const TreeState state, co_await read_tree_state(impl, name));
    if (!state.has_keys) co_return Status();
  }
  CO_TRY_ASSIGN(const std::optional<ObjectInfo> above,
                co_await find_ancestor(impl, hierarchy, name.bucket, name.path));
  ObjectRecord record;
  record.etag = codec::to_hex(std::string_view(digest::md5(Bytes())));
  CO_TRY_ASSIGN(record.extras, hierarchy.new_directory(above ? &*above : nullptr));
  CO_TRY(check_extras(record.extras));
  locked.info.replication.reset();  // without an event, it would stay pending
  CO_TRY(co_await impl.make_current(locked.info, name.path, current, record, mutation));
  Status committed = co_await impl.buckets.commit(locked, std::move(mutation), kNoChange);
  co_return committed;
}

}  // namespace

async::Task<Status> check_hierarchy(ObjectStore::Impl& impl, const Hierarchy& hierarchy,
                                    const std::string& bucket, const std::string& key,
                                    const MaybeRecord& current, const ObjectRecord& record) {
  const auto is_directory = [&hierarchy, &key](ObjectRecord copy) {
    return hierarchy.is_directory(copy.take_info(key));
  };
  if (is_object(current)) {
    if (!hierarchy.refuses_conflicts) co_return Status();
    const bool was_directory = is_directory(*current);
    if (was_directory != is_directory(record)) co_return path_conflict(key, was_directory);
    co_return Status();
  }
  if (hierarchy.refuses_conflicts && !is_directory(record)) {
    const TreeName name{bucket, key};
    CO_TRY_ASSIGN(const TreeState state, co_await read_tree_state(impl, name));
    if (state.has_keys) co_return path_conflict(key, true);
  }
  CO_TRY(co_await find_ancestor(impl, hierarchy, bucket, key));
  co_return Status();
}

async::Task<Status> make_parents(ObjectStore::Impl& impl, const Hierarchy& hierarchy,
                                 const std::string& bucket, const std::string& key, Parents which) {
  for (size_t end = key.find('/'); end != std::string::npos; end = key.find('/', end + 1)) {
    const TreeName name{bucket, key.substr(0, end)};
    if (!can_be_parent(name.path) || !hierarchy.may_make(name.path)) continue;
    const auto attempt = [&] { return try_make_directory(impl, hierarchy, name, which); };
    const Status made = co_await records::retry_on_race(attempt);
    // A parent above was removed meanwhile. A write that needs it comes back.
    if (!made.ok()) co_return made.error().reason == kReasonNoParent ? Status() : made;
  }
  co_return Status();
}

}  // namespace strata::object
