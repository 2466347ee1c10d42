// ExpiryWorker: deletes the Data Lake files whose expiry time has come. It reads only containers in
// which one was ever set, and stores no progress.
//
// Thread rule: as Worker; its steps run as tasks on an event loop that the application chooses.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/base/mutex.h"
#include "common/runtime/worker/worker.h"
#include "objstore/object/object_store.h"

namespace strata::azure {

class ExpiryWorker final : public worker::Worker {
 public:
  using RunOnLoop = std::function<Result<worker::Step>(async::Task<Result<worker::Step>>)>;

  // Store and clock outlive this.
  ExpiryWorker(object::ObjectStore& store, const io::Clock& clock, RunOnLoop run)
      : store_(store), clock_(clock), run_(std::move(run)) {}

  [[nodiscard]] std::string_view name() const noexcept override { return "file-expiry"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "deletes expired Data Lake files";
  }
  [[nodiscard]] Result<worker::Step> step() override;
  void begin() override {}
  [[nodiscard]] worker::Progress progress() const override;

 private:
  [[nodiscard]] async::Task<Result<worker::Step>> take_step();
  [[nodiscard]] async::Task<Status> begin_pass();
  [[nodiscard]] async::Task<Status> remove_if_expired(const object::ListedObject& listed);

  object::ObjectStore& store_;
  const io::Clock& clock_;
  const RunOnLoop run_;

  // Used only by the worker's thread and the task that it waits for.
  std::vector<std::string> buckets_;  // the rest of the pass, from the back
  std::string after_;
  worker::Progress pass_;

  mutable Mutex mutex_;
  worker::Progress shown_ GUARDED_BY(mutex_);
};

}  // namespace strata::azure
