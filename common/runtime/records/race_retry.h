// Retry loop for optimistic commits in a store that several servers share. If a peer changed the
// rows that an operation read, the commit fails and the operation starts over.
#pragma once

#include "common/base/result.h"
#include "common/runtime/async/task.h"

namespace strata::records {

// The reason of an error when what the caller read has changed since. The change had no effect.
inline constexpr std::string_view kReasonRaced = "raced";

template <typename T>
[[nodiscard]] bool was_raced(const Result<T>& result) {
  return !result.ok() && result.error().reason == kReasonRaced;
}

// An attempt is lost only when a peer's commit succeeds, so every round makes progress somewhere.
inline constexpr int kRaceAttemptsMax = 200;

// Returns the first result of `attempt` that is not kReasonRaced. `attempt` takes no parameters,
// returns a task, outlives this call and must be safe to repeat.
template <typename Attempt>
auto retry_on_race(const Attempt& attempt) -> decltype(attempt()) {
  for (int left = kRaceAttemptsMax; left > 0; --left) {
    auto outcome = co_await attempt();
    if (!was_raced(outcome)) co_return std::move(outcome);
  }
  co_return Error(Code::kBusy, "other servers keep changing the same key; try again");
}

}  // namespace strata::records
