// Acquires a lease, with backoff while another process holds it.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string>

#include "common/base/deadline.h"
#include "common/runtime/async/event_loop.h"
#include "common/runtime/async/task.h"
#include "objstore/store/store.h"

namespace strata::store {

// Longer than the lease of a process that died.
inline constexpr Duration kLeaseWaitMax = std::chrono::seconds(40);

// kBusy if the lease is still held after kLeaseWaitMax.
[[nodiscard]] inline async::Task<Result<std::unique_ptr<Lease>>> wait_for_lease(Coordinator& others,
                                                                                std::string name) {
  constexpr Duration kPauseFirst = std::chrono::milliseconds(2);
  constexpr Duration kPauseLongest = std::chrono::milliseconds(100);
  const Deadline end = Deadline::after(kLeaseWaitMax);
  Duration pause = kPauseFirst;
  while (true) {
    Result<std::unique_ptr<Lease>> lease = co_await others.lease(name);
    if (lease.ok() || lease.error().code != Code::kBusy) co_return std::move(lease);
    if (end.passed(std::chrono::steady_clock::now())) {
      co_return Error(Code::kBusy,
                      fmt::format("another server keeps changing the {}; try again", name));
    }
    co_await async::sleep_until(Deadline::after(pause));
    pause = std::min(pause * 2, kPauseLongest);
  }
}

}  // namespace strata::store
