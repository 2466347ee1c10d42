// Handles /v1/moto.
#include "strata/serve/start_steps.h"

#include <algorithm>
#include <chrono>

#include "common/base/moto_mode.h"
#include "strata/routes/moto.h"

namespace strata::app {
namespace {

// Stored times are positive. After the longest advance they must still be before 2262, where
// nanoseconds overflow.
constexpr int64_t kSuiteTimeMsMin = 1;
constexpr int64_t kSuiteTimeMsMax = 5'995'814'400'000;  // 2160-01-01

void set_suite_clock(io::SettableClock& clock, const routes::MotoMode& asked, io::WallTime real) {
  using std::chrono::milliseconds;
  if (asked.frozen_at_ms) {
    clock.freeze(io::WallTime(
        milliseconds(std::clamp(*asked.frozen_at_ms, kSuiteTimeMsMin, kSuiteTimeMsMax))));
    return;
  }
  const int64_t real_ms = real.time_since_epoch().count();
  clock.run(milliseconds(
      std::clamp(asked.shift_ms, kSuiteTimeMsMin - real_ms, kSuiteTimeMsMax - real_ms)));
}

}  // namespace

void add_moto_route(gateway::Router& router, Runtime& runtime, Services& services,
                    const TestingMark& testing) {
  router.add(routes::kSetMotoMode, [&](const routes::MotoMode& asked) -> Status {
    const ServeOptions& options = runtime.options;
    // No other server could read such a store, and one that checks keys must waive nothing.
    if (options.like != Like::kMoto || !options.temporary ||
        !any_key_is_owner(options, runtime.credentials)) {
      return Error(Code::kPermissionDenied,
                   "this needs a temporary server with --like moto and its built-in keys");
    }
    TRY(testing.check());
    TRY(moto_mode::configure({asked.lenient, asked.report, asked.part_bytes_min}));
    set_suite_clock(services.objects->suite_clock(), asked, runtime.clock.wall_now());
    services.queues->clock_moved();
    return {};
  });
}

}  // namespace strata::app
