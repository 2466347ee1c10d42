// LeasedWorker: wraps a worker in a lease, so that only one of a store's servers runs it at a time.
//
// Thread rule: that of a Worker.
#pragma once

#include <atomic>
#include <memory>

#include "common/runtime/async/loop_threads.h"
#include "common/runtime/worker/worker.h"
#include "objstore/store/store.h"

namespace strata::ceph_store {

class LeasedWorker final : public worker::Worker {
 public:
  // All outlive this.
  LeasedWorker(worker::Worker& worker, store::Coordinator& others, async::LoopThreads& loops)
      : worker_(worker), others_(others), loops_(loops) {}
  [[nodiscard]] std::string_view name() const noexcept override { return worker_.name(); }
  [[nodiscard]] std::string_view purpose() const noexcept override { return worker_.purpose(); }
  [[nodiscard]] Result<worker::Step> step() override;
  void begin() override { worker_.begin(); }
  [[nodiscard]] worker::Progress progress() const override;

 private:
  worker::Worker& worker_;
  store::Coordinator& others_;
  async::LoopThreads& loops_;
  std::unique_ptr<store::Lease> lease_;  // while a pass is in progress
  std::atomic<bool> elsewhere_{false};
};

}  // namespace strata::ceph_store
