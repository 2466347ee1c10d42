// The faults that fault-test tries. docs/reference/fault-test.md describes them to users.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "common/base/codec/json_codec.h"
#include "common/gateway/api.h"
#include "common/gateway/faults/fault_rule.h"

namespace strata::fault_test {

// In the order in which they are tried: those that find most bugs come first.
enum class FaultKind : uint8_t {
  kInterleave,
  kEmptyPage,
  kShortPage,
  kLostResponse,
  kPartial,
  kErrorIn200,
  kDuplicate,
  kReorder,
  kLateWrite,
  kSlowWrite,
  kConflict,
  kKillAfter,
  kCut,
  kCorrupt,
  kDenied,
  kErrorAfterWrite,
  kKillBefore,
  kThrottle,
  kReset,
  kUnavailable,
  kExpired,
  kBurstAfterBody,
  kBurst,
  kOutage,
  kStall,
  kStallInBody,
};
JSON_NAMES(FaultKind, "interleave", "empty-page", "short-page", "lost-answer", "partial",
           "error-in-200", "duplicate", "reorder", "late-write", "slow-write", "conflict",
           "kill-after", "cut", "corrupt", "denied", "error-after-write", "kill-before", "throttle",
           "reset", "unavailable", "expired", "burst-after-body", "burst", "outage", "stall",
           "stall-in-body")

// Whether a correct program may fail because of the fault.
enum class Excuse : uint8_t {
  kNone,       // no request fails
  kRetryable,  // it may give up, although another try would succeed
  kFull,       // it cannot succeed
};

struct FaultTraits {
  Excuse excuse;
  std::string_view happened;               // completes "PutObject shop/ann ..."
  std::optional<faults::Effect> effect{};  // of the rule that gives it, if a rule can
  faults::NamedError error{};
};
[[nodiscard]] const FaultTraits& traits_of(FaultKind kind);

[[nodiscard]] constexpr bool kills(FaultKind kind) {
  return kind == FaultKind::kKillBefore || kind == FaultKind::kKillAfter;
}
[[nodiscard]] constexpr bool lands_late(FaultKind kind) {
  return kind == FaultKind::kLateWrite || kind == FaultKind::kSlowWrite;
}
[[nodiscard]] constexpr bool is_burst(FaultKind kind) {
  return kind == FaultKind::kBurst || kind == FaultKind::kBurstAfterBody;
}
[[nodiscard]] constexpr bool stalls(FaultKind kind) {
  return kind == FaultKind::kStall || kind == FaultKind::kStallInBody;
}
// Whether the fault is meant to last until the client gives the request up.
[[nodiscard]] constexpr bool forces_giving_up(FaultKind kind) {
  return kind == FaultKind::kDenied || kind == FaultKind::kOutage;
}
[[nodiscard]] constexpr bool hits_retries(FaultKind kind) {
  return forces_giving_up(kind) || is_burst(kind) || kind == FaultKind::kExpired;
}
// Whether the client is left halfway, so that it matters what another does before its retry.
[[nodiscard]] constexpr bool leaves_halfway(FaultKind kind) {
  return kind == FaultKind::kCut || kind == FaultKind::kLostResponse;
}
// Whether a second fault may follow in the same run: this one is quick, and holds no request.
[[nodiscard]] bool can_begin_pair(FaultKind kind);
// Whether the run lasts as long as the client's back-off or time-out: seconds, or minutes.
[[nodiscard]] constexpr bool costs_waiting(FaultKind kind) {
  return is_burst(kind) || kind == FaultKind::kOutage || stalls(kind);
}

// A late write's body waits in memory.
inline constexpr uint64_t kLateBodyBytesMax = 128 * kMiB;

// A request that had no fault, and its response.
struct RequestTraits {
  const gateway::Api& api;
  gateway::OperationTraits operation;
  bool conditional = false;
  bool in_batch = false;
  uint64_t request_bytes = 0;  // 1 for a body of unknown length
  bool succeeded = false;
  uint64_t response_bytes = 0;  // of the body; UINT64_MAX: unknown
  size_t page_entries = 0;
};
// The faults that a cloud may give there, and that would make a difference.
[[nodiscard]] std::vector<FaultKind> fitting_faults(const RequestTraits& request);

}  // namespace strata::fault_test
