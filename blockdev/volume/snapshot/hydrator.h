// Hydrator: the background worker that fetches the missing chunks of lazily restored volumes. Like
// any worker it can be paused and rate-limited.
//
// Thread rule: as every worker; add, forget, release_holds and list from any thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "blockdev/volume/catalog.h"
#include "blockdev/volume/snapshot/open_volumes.h"
#include "common/base/codec/json_fields.h"
#include "common/base/mutex.h"
#include "common/runtime/worker/worker.h"

namespace strata::snapshot {

// A volume that is not fully hydrated yet.
struct HydrationInfo {
  std::string volume_id;
  std::string volume;
  std::string snapshot;
  std::string snapshot_id;
  std::string location;
  uint64_t absent_bytes = 0;  // as far as is known
  uint64_t total_bytes = 0;
  std::string error = {};  // why the last step failed; empty if it did not
  JSON_FIELDS(HydrationInfo, volume, snapshot, named("place", location), absent_bytes, total_bytes,
              error)
};

class Hydrator final : public worker::Worker {
 public:
  // hydrated: called when all of a volume is in its image; its snapshot's chunks are not needed for
  // it any more. All outlive this.
  Hydrator(volume::Catalog& catalog, OpenVolumes& open, const io::Clock& clock,
           std::function<void(const HydrationInfo&)> hydrated)
      : catalog_(catalog), open_(open), clock_(clock), hydrated_(std::move(hydrated)) {}

  void add(HydrationInfo volume);
  void forget(const std::string& volume_id);
  // Gives up its hold of the volume and takes none for some seconds.
  void release_holds(const std::string& volume_id);
  // Gives up every hold, and takes none any more.
  void stop();
  [[nodiscard]] std::vector<HydrationInfo> list() const;
  [[nodiscard]] std::optional<HydrationInfo> find(const std::string& volume_id) const;

  [[nodiscard]] std::string_view name() const noexcept override { return "hydration"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "fetches what volumes restored from snapshots do not have yet";
  }
  [[nodiscard]] Result<worker::Step> step() override;
  void begin() override {}
  [[nodiscard]] worker::Progress progress() const override;

 private:
  struct Entry {
    HydrationInfo info;
    uint64_t cursor = 0;
    SteadyTime not_before{};
  };
  [[nodiscard]] std::optional<HydrationInfo> choose(Duration& wait);
  [[nodiscard]] Result<uint64_t> fetch_some(const HydrationInfo& volume) REQUIRES(step_mutex_);
  [[nodiscard]] Status hold(const HydrationInfo& volume) REQUIRES(step_mutex_);
  // Keeps the outcome of a step. True if a volume is left whose last step did not fail.
  [[nodiscard]] bool record_outcome(const std::string& volume_id, const Result<uint64_t>& fetched);

  volume::Catalog& catalog_;
  OpenVolumes& open_;
  const io::Clock& clock_;
  const std::function<void(const HydrationInfo&)> hydrated_;

  Mutex step_mutex_ ACQUIRED_BEFORE(mutex_);  // one piece at a time
  bool stopped_ GUARDED_BY(step_mutex_) = false;
  std::string held_id_ GUARDED_BY(step_mutex_);
  std::unique_ptr<device::ExportLease> held_ GUARDED_BY(step_mutex_);
  mutable Mutex mutex_;
  std::map<std::string, Entry> entries_ GUARDED_BY(mutex_);  // by volume id
  std::string last_ GUARDED_BY(mutex_);                      // the volume chosen last
};

}  // namespace strata::snapshot
