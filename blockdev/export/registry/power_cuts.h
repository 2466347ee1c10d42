// PowerCuts: simulates power failures on volumes with a volatile cache, immediately or at a future
// write or flush. It keeps the result of each volume's last cut until the server stops.
//
// Thread rule: from any thread that may block.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "blockdev/volume/catalog.h"
#include "common/base/codec/json_codec.h"
#include "common/base/mutex.h"

namespace strata::exports {

struct CutRequest {
  std::vector<std::string> volumes = {};
  layers::SurvivalRule rule = {};   // the n-th volume has the seed plus n
  layers::CutTrigger trigger = {};  // none: now
};

struct VolumeCut {
  std::string name;
  layers::CutReport report = {};
  std::string problem = {};                   // why the rollback is incomplete; empty on success
  std::vector<std::string> attachments = {};  // that were cut off, as VolumeInfo has them
};

struct CutRecord {
  enum class State : uint8_t { kArmed, kDone, kCancelled };
  State state = State::kArmed;  // armed: also while the cut is in progress
  CutRequest request = {};
  std::vector<VolumeCut> volumes = {};  // when it is done
};
JSON_NAMES(CutRecord::State, "armed", "done", "cancelled")

class PowerCuts {
 public:
  struct Deps {
    volume::Catalog& catalog;  // outlives this
    // Closes the volume's NBD connections. Any thread; does not block.
    std::function<void(const std::string& volume)> disconnect;
    // Whether clients stay connected to the volume, as ublk devices and virtual machines do.
    std::function<bool(const std::string& volume)> has_lasting_client;
    // Stops this host from serving the volume out of its page cache.
    std::function<void(const VolumeCut& cut)> cut_off_host;
  };
  explicit PowerCuts(Deps deps) : deps_(std::move(deps)) {}
  ~PowerCuts() { cancel_all(); }
  PowerCuts(const PowerCuts&) = delete;
  PowerCuts& operator=(const PowerCuts&) = delete;

  // Returns when the cut is done, or with a trigger when it is armed. After an error no volume has
  // lost its power. kConflict if a cut of one of them is armed.
  [[nodiscard]] Result<CutRecord> cut(const CutRequest& request);
  // The volume's latest cut; kNotFound if it has had none.
  [[nodiscard]] Result<CutRecord> latest(const std::string& volume) const;
  // Cancels the volume's armed cut, on all volumes that it covers. Waits for a cut in progress.
  void cancel(const std::string& volume);
  void cancel_all();

 private:
  struct Cut;
  [[nodiscard]] Result<std::shared_ptr<Cut>> find(const std::string& volume) const;
  [[nodiscard]] Status arm(Cut& cut, const CutRequest& request) const;
  void execute(Cut& cut) const;

  const Deps deps_;
  mutable Mutex mutex_;
  std::map<std::string, std::shared_ptr<Cut>> latest_ GUARDED_BY(mutex_);  // by the volume's id
};

}  // namespace strata::exports
