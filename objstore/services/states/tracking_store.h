// TrackingStore: a Store over another one that no other process changes. It keeps the blobs of
// saved states from being dropped, and notes which rows change.
//
// Thread rule: as Store; what returns no task may be called from any thread.
#pragma once

#include <map>
#include <set>

#include "common/base/mutex.h"
#include "objstore/object/bucket_locks.h"
#include "objstore/services/states/manifest.h"
#include "objstore/store/commit_count.h"

namespace strata::states {

class TrackingStore final : public store::Store {
 public:
  using Pause = object::AsyncSharedMutex::Guard;
  using Keys = std::set<std::string>;

  // `below` outlives this, and gets no commit in another way.
  explicit TrackingStore(store::Store& below) : below_(below) {}

  [[nodiscard]] store::Sequence next_stamp() override {
    return store::Sequence(below_.next_stamp().value() + stamp_lead_.load());
  }
  [[nodiscard]] async::Task<Result<std::optional<store::Row>>> get(std::string placement,
                                                                   std::string key) override {
    return below_.get(std::move(placement), std::move(key));
  }
  [[nodiscard]] async::Task<Result<std::vector<store::Row>>> scan(
      store::ScanRequest request) override {
    return below_.scan(std::move(request));
  }
  [[nodiscard]] async::Task<Result<std::unique_ptr<store::BlobWriter>>> create_blob(
      std::string placement, std::optional<uint64_t> expected_bytes) override {
    return below_.create_blob(std::move(placement), expected_bytes);
  }
  [[nodiscard]] async::Task<Result<std::unique_ptr<async::ByteSource>>> read_blob(
      std::string placement, store::BlobRef blob, uint64_t offset, uint64_t length) override {
    return below_.read_blob(std::move(placement), blob, offset, length);
  }
  [[nodiscard]] async::Task<Result<store::Sequence>> commit(store::Mutation mutation) override;
  [[nodiscard]] std::unique_ptr<store::ReadPin> pin() override { return below_.pin(); }
  [[nodiscard]] store::StoreStatus status() const override { return below_.status(); }
  [[nodiscard]] bool commits_in_flight() const noexcept { return commits_.any(); }

  // Waits for the commits in flight. Later ones wait while the result lives.
  [[nodiscard]] async::Task<Pause> pause();
  // For the holder of the pause. Makes the commits at the same time; after an error, any of them
  // may have been made.
  [[nodiscard]] async::Task<Status> commit_in_pause(std::vector<store::Mutation> mutations);
  // The commits that wait for the pause fail with kBusy: the rows that they have read are gone.
  void refuse_waiting_commits() noexcept { ++restores_; }

  // Commits drop no blob that is held. Holds are counted, and releasing one drops nothing.
  void hold(std::span<const PlacedBlob> blobs);
  void release(std::span<const PlacedBlob> blobs);
  [[nodiscard]] bool is_held(const store::BlobId& blob) const;

  // Begins to note the keys of changed rows, and gives up past the limit.
  void track_changes(size_t keys_max);
  // Ends that. Absent: any row may have changed.
  [[nodiscard]] std::optional<Keys> take_changes();

  // Makes later stamps greater than this one, which another store may have given out.
  void pass_stamp(store::Sequence stamp);

 private:
  // Notes the mutation's keys, and takes the held blobs out of its drops.
  void admit(store::Mutation& mutation);

  store::Store& below_;
  store::CommitCount commits_;
  object::AsyncSharedMutex committing_;
  std::atomic<uint64_t> restores_{0};
  std::atomic<uint64_t> stamp_lead_{0};

  mutable Mutex mutex_;
  std::map<store::BlobId, size_t> holds_ GUARDED_BY(mutex_);
  std::optional<Keys> changed_ GUARDED_BY(mutex_);
  size_t changed_max_ GUARDED_BY(mutex_) = 0;
};

}  // namespace strata::states
