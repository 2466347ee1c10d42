// Passes commits on, without the drops of held blobs.
#include "objstore/services/states/tracking_store.h"

#include "common/runtime/async/when_all.h"
#include "objstore/store/move_placement.h"

namespace strata::states {

async::Task<Result<store::Sequence>> TrackingStore::commit(store::Mutation mutation) {
  const store::CommitCount::Guard during(commits_);
  if (mutation.placement != store::kMovePlacement) CO_TRY(check_accepts_changes());
  const uint64_t restores = restores_.load();
  const object::AsyncSharedMutex::Guard shared = co_await committing_.lock_shared();
  if (restores != restores_.load()) {
    co_return Error(Code::kBusy, "a saved state was restored meanwhile; try again");
  }
  admit(mutation);
  Result<store::Sequence> committed = co_await below_.commit(std::move(mutation));
  co_return committed;
}

async::Task<TrackingStore::Pause> TrackingStore::pause() {
  Pause alone = co_await committing_.lock_exclusive();
  co_return std::move(alone);
}

async::Task<Status> TrackingStore::commit_in_pause(std::vector<store::Mutation> mutations) {
  const store::CommitCount::Guard during(commits_);
  CO_TRY(check_accepts_changes());
  std::vector<async::Task<Result<store::Sequence>>> commits;
  for (store::Mutation& mutation : mutations) {
    admit(mutation);
    commits.push_back(below_.commit(std::move(mutation)));
  }
  const auto outcomes = co_await async::when_all(std::move(commits));
  for (const Result<store::Sequence>& outcome : outcomes) CO_TRY(outcome);
  co_return Status();
}

// Before the commit, because one that fails may have been applied.
void TrackingStore::admit(store::Mutation& mutation) {
  const MutexLock lock(mutex_);
  std::erase_if(mutation.drops, [this](const store::BlobRef& blob)
                                    REQUIRES(mutex_) { return holds_.contains(blob.id); });
  if (!changed_) return;
  for (const store::Mutation::Put& put : mutation.puts) changed_->insert(put.key);
  changed_->insert(mutation.deletes.begin(), mutation.deletes.end());
  if (changed_->size() > changed_max_) changed_.reset();
}

void TrackingStore::hold(std::span<const PlacedBlob> blobs) {
  const MutexLock lock(mutex_);
  for (const PlacedBlob& blob : blobs) ++holds_[blob.ref.id];
}

void TrackingStore::release(std::span<const PlacedBlob> blobs) {
  const MutexLock lock(mutex_);
  for (const PlacedBlob& blob : blobs) {
    const auto held = holds_.find(blob.ref.id);
    CHECK(held != holds_.end());
    if (--held->second == 0) holds_.erase(held);
  }
}

bool TrackingStore::is_held(const store::BlobId& blob) const {
  const MutexLock lock(mutex_);
  return holds_.contains(blob);
}

void TrackingStore::track_changes(size_t keys_max) {
  const MutexLock lock(mutex_);
  changed_.emplace();
  changed_max_ = keys_max;
}

std::optional<TrackingStore::Keys> TrackingStore::take_changes() {
  const MutexLock lock(mutex_);
  return std::exchange(changed_, std::nullopt);
}

void TrackingStore::pass_stamp(store::Sequence stamp) {
  const store::Sequence next = next_stamp();
  if (next < stamp) stamp_lead_ += stamp.value() - next.value();
}

}  // namespace strata::states
