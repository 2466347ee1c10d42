// Acquires a lease, with backoff while another process holds it.
#pragma once

#include <fmt/format.h>

#include <memory>
#include <string>

#include "common/base/backoff.h"
#include "common/runtime/async/event_loop.h"
#include "common/runtime/async/task.h"
#include "objstore/store/store.h"

namespace strata::store {

// Longer than the lease of a process that died.
inline constexpr Duration kLeaseWaitMax = std::chrono::seconds(40);
inline constexpr Backoff kLeasePauses(std::chrono::milliseconds(2), std::chrono::milliseconds(100));

// kBusy if the lease is still held after kLeaseWaitMax.
[[nodiscard]] inline async::Task<Result<std::unique_ptr<Lease>>> wait_for_lease(Coordinator& others,
                                                                                std::string name) {
  const Deadline end = Deadline::after(kLeaseWaitMax);
  Backoff pauses = kLeasePauses;
  while (true) {
    Result<std::unique_ptr<Lease>> lease = co_await others.lease(name);
    if (lease.ok() || lease.error().code != Code::kBusy) co_return std::move(lease);
    if (end.passed(std::chrono::steady_clock::now())) {
      co_return Error(Code::kBusy,
                      fmt::format("another server keeps changing the {}; try again", name));
    }
    co_await async::sleep_until(Deadline::after(pauses.next()));
  }
}

}  // namespace strata::store
