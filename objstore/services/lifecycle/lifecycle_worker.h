// LifecycleWorker: the background worker that applies buckets' lifecycle rules and purges expired
// soft-deleted versions.
//
// Thread rule: as Worker; its steps run as tasks on an event loop that the application chooses.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/base/mutex.h"
#include "common/runtime/worker/worker.h"
#include "objstore/object/bucket_config/lifecycle_conditions.h"
#include "objstore/object/bucket_config/lifecycle_due.h"
#include "objstore/object/object_store.h"

namespace strata::lifecycle {

class LifecycleWorker final : public worker::Worker {
 public:
  // Runs the task on an event loop and waits for its end.
  using RunOnLoop = std::function<Result<worker::Step>(async::Task<Result<worker::Step>>)>;

  // day: the length of a day, 24 hours except in testing. Store and clock outlive it.
  LifecycleWorker(object::ObjectStore& store, const io::Clock& clock, bucket_config::DayLength day,
                  RunOnLoop run);

  [[nodiscard]] std::string_view name() const noexcept override { return "lifecycle"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "expires, deletes and moves objects as lifecycle rules say";
  }
  [[nodiscard]] Result<worker::Step> step() override { return run_(walk()); }
  void begin() override {}
  [[nodiscard]] worker::Progress progress() const override;

 private:
  // A listed version that is not evaluated yet, because the result may depend on the next one.
  struct PendingVersion {
    object::ListedVersion version;
    size_t newer_noncurrent = 0;
    size_t newer_objects = 0;
    bucket_config::Time noncurrent_since{};
  };
  // How far the walk over a bucket's versions has come.
  struct Position {
    std::string key_marker{};
    std::string version_marker{};
    std::optional<PendingVersion> pending{};
    size_t newer_noncurrent = 0;          // of the key that is being walked
    size_t newer_objects = 0;             // likewise, without delete markers
    bucket_config::Time last_modified{};  // of the version listed last
    std::string last_key{};
  };

  [[nodiscard]] async::Task<Result<worker::Step>> walk();
  // The next bucket in the pass where something may be due; false: the pass is over.
  [[nodiscard]] async::Task<Result<bool>> find_bucket();
  [[nodiscard]] async::Task<Result<size_t>> walk_versions();
  [[nodiscard]] async::Task<Result<size_t>> walk_uploads();
  [[nodiscard]] async::Task<Result<size_t>> walk_soft_deleted();
  // Loads the bucket's lifecycle rules. False if it has no readable ones.
  [[nodiscard]] bool take_configuration(const object::BucketInfo& bucket);
  // Loads them again if the bucket has changed. A pass can take hours, or be paused.
  [[nodiscard]] async::Task<Status> follow_configuration();
  [[nodiscard]] bucket_config::Due due_for(const bucket_config::VersionInfo& candidate) const;
  [[nodiscard]] async::Task<Status> evaluate(PendingVersion pending, bool only_version);
  [[nodiscard]] async::Task<Status> act(const object::ObjectInfo& info, bool latest,
                                        const bucket_config::Due& due);
  void count(const Status& done, const object::ObjectInfo& info, const bucket_config::Due& due);
  void found_one();
  void begin_pass();
  [[nodiscard]] worker::Step end_pass();

  object::ObjectStore& store_;
  const io::Clock& clock_;
  const bucket_config::DayLength day_;
  const RunOnLoop run_;

  // Used only by the worker's thread and the task that it waits for.
  enum class Phase { kBetweenBuckets, kVersions, kUploads, kSoftDeleted };
  bool in_pass_ = false;
  Phase phase_ = Phase::kBetweenBuckets;
  std::string bucket_;
  std::shared_ptr<const object::BucketSettings> settings_;  // the source of the next three
  bucket_config::LifecycleConfiguration configuration_;
  bucket_config::ConditionLifecycle conditions_;
  bool restores_ = false;  // restore events have a consumer
  Position position_;
  std::string key_marker_;  // of uploads and soft-deleted versions
  std::string upload_marker_;
  uint64_t generation_marker_ = 0;

  mutable Mutex mutex_;
  worker::Progress shown_ GUARDED_BY(mutex_);
};

}  // namespace strata::lifecycle
