// The control API routes for the request journal (docs/reference/trace.md).
//
//   GET    /v1/requests        lists all records
//   DELETE /v1/requests        clears them
//   POST   /v1/requests/find   filters them; can wait for a number of matches
#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "common/gateway/control_route.h"
#include "common/gateway/journal.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/task.h"

namespace strata::gateway {

inline constexpr const char* kRequestsPath = "/v1/requests";

// Like ControlRoute, but runs on the caller's loop, so it can wait without holding a thread.
using AsyncControlRoute = std::function<async::Task<ControlResponse>(
    std::string method, std::string path, std::string body)>;

// The arguments outlive the route. Waiting requests return at once when `stopping` is set.
[[nodiscard]] AsyncControlRoute journal_route(Journal& journal, async::BlockingPool& pool,
                                              const std::atomic<bool>& stopping);

}  // namespace strata::gateway
