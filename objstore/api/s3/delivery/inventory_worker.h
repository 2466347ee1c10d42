// InventoryWorker: writes the inventory reports that are due. A configuration gets its next date
// only after its report, so one that a crash cuts off is written again.
//
// Thread rule: as Worker, but step() may come from several threads.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/base/mutex.h"
#include "common/runtime/async/key_mutex.h"
#include "common/runtime/worker/worker.h"
#include "objstore/api/s3/delivery/inventory_report.h"

namespace strata::s3 {

class InventoryWorker final : public worker::Worker {
 public:
  using RunOnLoop = std::function<Result<worker::Step>(async::Task<Result<worker::Step>>)>;

  // Service and random outlive this.
  InventoryWorker(const Service& service, RandomSource& random, RunOnLoop run)
      : service_(service), random_(random), run_(std::move(run)) {}

  [[nodiscard]] std::string_view name() const noexcept override { return "inventory"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "writes the inventory reports of buckets";
  }
  [[nodiscard]] Result<worker::Step> step() override { return run_(take_step()); }
  void begin() override {}
  [[nodiscard]] worker::Progress progress() const override;

  // Waits for a step in flight, and abandons its report.
  [[nodiscard]] async::Task<Status> discard();

 private:
  struct DueReport {
    std::string bucket;
    std::string id;
  };

  [[nodiscard]] async::Task<Result<worker::Step>> take_step();
  [[nodiscard]] async::Task<Status> find_due();
  // Goes on with the last entry of due_, whose report is gone once it is complete or unwanted.
  [[nodiscard]] async::Task<Status> continue_report();
  [[nodiscard]] async::Task<Status> reschedule(DueReport done);

  const Service& service_;
  RandomSource& random_;
  const RunOnLoop run_;

  async::KeyMutex stepping_{1};  // guards the next three
  std::vector<DueReport> due_;
  std::optional<InventoryReport> report_;
  worker::Progress pass_;

  mutable Mutex mutex_;
  worker::Progress shown_ GUARDED_BY(mutex_);
};

}  // namespace strata::s3
