// The steps of a move and of a removal, up to their commit.
#include "objstore/object/trees.h"

#include "common/base/log.h"
#include "objstore/object/moved_bytes.h"
#include "objstore/object/object_lock.h"
#include "objstore/object/parents.h"
#include "objstore/object/records/soft_delete.h"
#include "objstore/object/records/version_id.h"
#include "objstore/object/tree_change.h"
#include "objstore/object/tree_walk.h"
#include "objstore/object/upload_removal.h"

namespace strata::object {
namespace {

using ObjectCheck = std::function<Status(const ObjectInfo& object)>;

async::Task<Status> check_source_key(ObjectStore::Impl& impl, const BucketInfo& bucket,
                                     const ObjectCheck& check, std::string key) {
  CO_TRY_ASSIGN(MaybeRecord record, co_await impl.read_current(bucket.name, key));
  if (!is_object(record)) co_return Status();
  // Any other version stays behind a delete marker.
  if (versioning_of(bucket) != Versioning::kEnabled && record->version_id == kNullVersion) {
    CO_TRY(check_removable(bucket, *record, impl.clock.wall_now(), false));
  }
  co_return check(record->take_info(std::move(key)));
}

// Nothing may refuse the source's removal once the change is committed.
async::Task<Status> check_source_tree(ObjectStore::Impl& impl, const TreeIntent& intent,
                                      const ObjectCheck& check) {
  CO_TRY_ASSIGN(const BucketInfo bucket, co_await impl.buckets.find(intent.source.bucket));
  const KeyVisitor visit = [&](std::string key) {
    return check_source_key(impl, bucket, check, std::move(key));
  };
  CO_TRY(co_await visit(intent.source.path));
  if (intent.recursive) CO_TRY(co_await visit_below(impl, intent.source, visit));
  co_return Status();
}

async::Task<Status> commit_tree_removal(ObjectStore::Impl& impl, TreeChange& change,
                                        const RemoveTreeRequest& request) {
  CO_TRY_ASSIGN(const TreeState state, co_await read_tree_state(impl, request.tree));
  CO_TRY_ASSIGN(const TreeDepth depth, request.decide(state));
  TreeIntent& intent = change.intent();
  intent.recursive = depth == TreeDepth::kRecursive && state.has_keys;
  const ObjectCheck check = [&intent, &request](const ObjectInfo& object) {
    intent.generation = std::max(intent.generation, object.generation);
    return request.check(object);
  };
  CO_TRY(co_await check_source_tree(impl, intent, check));
  if (intent.recursive) CO_TRY(co_await change.advance(TreeIntent::Stage::kRemoving));
  co_return Status();
}

// A key's versions and deletions must stay in order, and a retention policy counts from the
// arrival.
bool allows_old_identity(const BucketInfo& bucket) {
  return versioning_of(bucket) == Versioning::kNever &&
         soft_delete_of(*bucket.settings).count() == 0 &&
         bucket.settings->find(BucketSetting::kRetentionPolicy) == nullptr;
}

class TreeMove {
 public:
  TreeMove(ObjectStore::Impl& impl, TreeChange& change, const MoveTreeRequest& request)
      : impl_(impl), change_(change), request_(request) {}

  async::Task<Status> commit() {
    CO_TRY_ASSIGN(const MoveState state, co_await read_state());
    CO_TRY(plan(state));
    const ObjectCheck check = [this](const ObjectInfo& object) -> Status {
      TRY(rewritten(object));
      return {};
    };
    CO_TRY(co_await check_source_tree(impl_, change_.intent(), check));
    CO_TRY(co_await change_.advance(TreeIntent::Stage::kCopying));
    const KeyVisitor visit = std::bind_front(&TreeMove::copy, this);
    if (change_.intent().recursive) CO_TRY(co_await visit_below(impl_, request_.source, visit));
    async::Task<Status> last = state.source.root ? copy(request_.source.path)
                                                 : change_.advance(TreeIntent::Stage::kRemoving);
    Status committed = co_await std::move(last);
    co_return committed;
  }

  std::optional<ObjectInfo> take_root() { return std::move(root_); }

 private:
  async::Task<Result<MoveState>> read_state() {
    const TreeName& to = request_.destination;
    MoveState state;
    CO_TRY_ASSIGN(state.source, co_await read_tree_state(impl_, request_.source));
    CO_TRY_ASSIGN(state.destination, co_await read_tree_state(impl_, to));
    const TreeName parent{to.bucket, std::string(parent_of(to.path))};
    if (!parent.path.empty()) {
      CO_TRY_ASSIGN(state.parent, co_await read_tree_state(impl_, parent));
    }
    co_return std::move(state);
  }

  Status plan(const MoveState& state) {
    TRY_ASSIGN(const TreeDepth depth, request_.decide(state));
    TreeIntent& intent = change_.intent();
    intent.recursive = depth == TreeDepth::kRecursive;
    intent.generation = state.destination.root ? state.destination.root->generation : 0;
    if (intent.source.contains(intent.destination)) {
      return Error(Code::kConflict, "a directory cannot move into itself");
    }
    // An undo removes all that is below the destination.
    if (intent.recursive && state.destination.has_keys) {
      return Error(Code::kConflict, "the destination is not empty");
    }
    return {};
  }

  [[nodiscard]] Result<ObjectInfo> rewritten(const ObjectInfo& object) const {
    ObjectInfo moved;
    moved.key = request_.destination.path + object.key.substr(request_.source.path.size());
    moved.attributes = object.attributes;
    TRY(check_key(moved.key));
    TRY(request_.rewrite(object, moved));
    TRY(check_attributes(moved.attributes));
    TRY(check_extras(moved.extras));
    moved.extras.encryption = object.extras.encryption;
    return moved;
  }

  async::Task<Status> copy(std::string key) {
    const TreeName from{request_.source.bucket, std::move(key)};
    CO_TRY_ASSIGN(MaybeRecord found, co_await impl_.read_current(from.bucket, from.path));
    if (!is_object(found)) co_return no_such_key(from.path);
    ObjectRecord& record = *found;
    CO_TRY_ASSIGN(ObjectInfo moved, rewritten(ObjectRecord(record).take_info(from.path)));
    const TreeName to{request_.destination.bucket, std::move(moved.key)};
    if (moved.attributes != record.attributes) ++record.marks.metageneration;
    record.attributes = std::move(moved.attributes);
    record.extras = std::move(moved.extras);
    record.marks.shares_blobs = false;
    store::Mutation mutation;
    mutation.placement = rows::placement(to.bucket, to.path);
    CO_TRY_ASSIGN(mutation.adopts,
                  co_await move_bytes(impl_, from, to, request_.encryption, record));
    CO_TRY(co_await insert(to, record, std::move(mutation)));
    if (from.path == request_.source.path) root_ = record.take_info(to.path);
    co_return Status();
  }

  async::Task<Status> insert(const TreeName& to, ObjectRecord& record, store::Mutation mutation) {
    CO_TRY_ASSIGN(const Buckets::LockedBucket locked, co_await change_.lock_bucket(to.bucket));
    CO_TRY_ASSIGN(const MaybeRecord current,
                  co_await impl_.read_current(to.bucket, to.path, &mutation));
    CO_TRY(apply_lock(locked.info, impl_.clock.wall_now(), record.extras));
    const auto identity = std::tuple(record.stamp, record.marks.metageneration, record.modified);
    CO_TRY(co_await impl_.make_current(locked.info, to.path, current, record, mutation));
    if (request_.keeps_identity && !current && allows_old_identity(locked.info)) {
      std::tie(record.stamp, record.marks.metageneration, record.modified) = identity;
      mutation.puts = {{rows::object(to.bucket, to.path), encode(record)}};
    }
    if (to.path == request_.destination.path) {
      CO_TRY(co_await discard_blocks(impl_.store, to.bucket, to.path, mutation));
    }
    const Change made{{EventKind::kCopy, request_.cause}, to.path, &record, &current};
    Status committed = co_await impl_.buckets.commit(locked, std::move(mutation), made);
    co_return committed;
  }

  ObjectStore::Impl& impl_;
  TreeChange& change_;
  const MoveTreeRequest& request_;
  std::optional<ObjectInfo> root_;
};

// `commit` has not started yet.
async::Task<Status> run_tree_change(ObjectStore::Impl& impl, TreeChange& change,
                                    async::Task<Status> commit, const CauseSource* cause) {
  const TreeIntent& intent = change.intent();
  std::vector<std::string> buckets = {intent.source.bucket};
  if (intent.is_move()) buckets.push_back(intent.destination.bucket);
  CO_TRY_ASSIGN(const TreeLock lock, co_await lock_trees(impl, std::move(buckets)));
  Status done = co_await change.begin();
  if (done.ok()) done = co_await std::move(commit);
  if (done.ok()) done = co_await change.remove_source();
  if (done.ok()) done = co_await change.end();
  if (done.ok() || (lock.lease && !lock.lease->held())) co_return done;
  const Status recovered = co_await TreeChange::recover(impl, intent.source.bucket, cause);
  // The next request that meets the tree tries again.
  if (!recovered.ok()) {
    log::warning("directory.unfinished",
                 {{"bucket", intent.source.bucket}, {"error", recovered.error().to_string()}});
  }
  co_return done;
}

}  // namespace

async::Task<Result<TreeState>> Trees::state(const TreeName& tree) {
  CO_TRY(check_names(tree.bucket, tree.path));
  const std::string below = tree.prefix();  // whatever freezes the root freezes these too
  const KeyRange keys{below, true};
  const auto read = [this, &tree] { return read_tree_state(impl_, tree); };
  Result<TreeState> found = co_await impl_.buckets.read_settled(tree.bucket, keys, read);
  co_return std::move(found);
}

async::Task<Status> Trees::remove(const RemoveTreeRequest& request) {
  CO_TRY(check_names(request.tree.bucket, request.tree.path));
  TreeChange change(impl_, {.source = request.tree, .owner = request.owner}, request.cause);
  async::Task<Status> commit = commit_tree_removal(impl_, change, request);
  Status done = co_await run_tree_change(impl_, change, std::move(commit), request.cause);
  co_return done;
}

async::Task<Result<std::optional<ObjectInfo>>> Trees::move(const MoveTreeRequest& request) {
  CO_TRY(check_names(request.source.bucket, request.source.path));
  CO_TRY(check_names(request.destination.bucket, request.destination.path));
  TreeChange change(
      impl_, {.source = request.source, .destination = request.destination, .owner = request.owner},
      request.cause);
  TreeMove steps(impl_, change, request);
  async::Task<Status> commit = steps.commit();
  CO_TRY(co_await run_tree_change(impl_, change, std::move(commit), request.cause));
  co_return steps.take_root();
}

async::Task<Status> Trees::store_implied_parents(const TreeName& name, const Hierarchy& hierarchy) {
  CO_TRY(check_names(name.bucket, name.path));
  Status made = co_await make_parents(impl_, hierarchy, name.bucket, name.path, Parents::kImplied);
  co_return made;
}

async::Task<Result<TreeLock>> Trees::lock(std::string bucket) {
  return lock_trees(impl_, {std::move(bucket)});
}

}  // namespace strata::object
