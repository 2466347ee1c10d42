// Injector: the pipeline's source of faults. Outside a trial it is the emulator's rules alone.
//
// Thread rule: any thread.
#pragma once

#include <atomic>
#include <functional>
#include <memory>

#include "common/base/mutex.h"
#include "common/gateway/faults/emulator.h"
#include "common/gateway/router.h"

namespace strata::fault_test {

class Trial;

class Injector final : public gateway::FaultInjector {
 public:
  // The emulator outlives this, and delivers no event after it.
  explicit Injector(faults::Emulator& emulator);

  [[nodiscard]] std::unique_ptr<gateway::FaultPlan> plan_for(http::Exchange& exchange,
                                                             async::ByteSource& body,
                                                             bool within) override;
  // Adds the routes of messages.h. delivers_events: whether a target that works has events pending.
  void add_routes(gateway::Router& router, const std::function<bool()>& delivers_events);
  // Blocks. A reset does not wait for a late write, which has no client any more.
  void drop_late_write();

  // Null outside a trial.
  [[nodiscard]] std::shared_ptr<Trial> current() const;
  [[nodiscard]] Result<std::shared_ptr<Trial>> running() const;

 private:
  void replace(std::shared_ptr<Trial> trial);

  faults::Emulator& emulator_;
  std::atomic<bool> active_{false};
  mutable Mutex mutex_;
  std::shared_ptr<Trial> trial_ GUARDED_BY(mutex_);
};

}  // namespace strata::fault_test
