// Advances the movable clock and runs the lifecycle rules and upload expiry that fall due
// meanwhile.
//
// Thread rule: any thread that may block; not an event loop.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <vector>

#include "common/runtime/io/movable_clock.h"
#include "objstore/services/lifecycle/lifecycle_worker.h"

namespace strata::lifecycle {

// The same arguments that the background LifecycleWorker and UploadExpiry were given.
struct AdvanceDeps {
  object::ObjectStore& store;
  io::MovableClock& clock;
  bucket_config::DayLength day;
  std::optional<Duration> upload_age;  // absent: uploads stay
  LifecycleWorker::RunOnLoop run;
  // Further workers that follow the clock. They must allow step() from two threads at once.
  std::vector<worker::Worker*> others{};
};

// Advances day by day, so that one rule's action starts the next rule's countdown: an expired
// version becomes noncurrent, and is later deleted. `may_go_on` is called with the name of each
// worker involved, before the clock moves and between steps; its error aborts the advance.
[[nodiscard]] Status advance(const AdvanceDeps& deps, std::chrono::seconds by,
                             const std::function<Status(std::string_view worker)>& may_go_on);

}  // namespace strata::lifecycle
