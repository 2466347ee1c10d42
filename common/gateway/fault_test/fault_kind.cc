// The table of faults, and which of them fit a request.
#include "common/gateway/fault_test/fault_kind.h"

#include <array>

namespace strata::fault_test {
namespace {

using faults::Effect;

// In the order of FaultKind.
// clang-format off
constexpr auto kFaultTraits = std::to_array<FaultTraits>({
    {Excuse::kRetryable, "waited while the other copy ran"},
    {Excuse::kNone, "got an empty page, with a marker for the next", Effect::kEmptyPage},
    {Excuse::kNone, "got a page of one entry, with a marker for the next", Effect::kShortPage},
    {Excuse::kRetryable, "was done, but its response was lost", Effect::kLostResponse},
    {Excuse::kRetryable, "got status 200, with an error for its first key", Effect::kPartial, {"internal"}},
    {Excuse::kRetryable, "got status 200, with an error in the body", Effect::kErrorIn200, {"internal"}},
    {Excuse::kNone, "was delivered twice"},
    {Excuse::kNone, "was delivered after the next one"},
    {Excuse::kRetryable, "lost its connection, and was done after the later writes"},
    {Excuse::kRetryable, "lost its connection, and was done just before the next write"},
    {Excuse::kRetryable, "got 409 ConditionalRequestConflict", Effect::kError, {"ConditionalRequestConflict"}},
    {Excuse::kFull, "was done, and the program was killed before the response"},
    {Excuse::kRetryable, "got only half of its body", Effect::kCut},
    {Excuse::kFull, "got a body with one wrong bit", Effect::kCorrupt},
    {Excuse::kFull, "was denied", Effect::kError, {"denied"}},
    {Excuse::kRetryable, "was done, but got an internal error", Effect::kLostResponse, {"internal"}},
    {Excuse::kFull, "was not done, and the program was killed"},
    {Excuse::kRetryable, "was throttled once", Effect::kError, {"throttle"}},
    {Excuse::kRetryable, "lost its connection, and was not done", Effect::kReset},
    {Excuse::kRetryable, "found the service unavailable once", Effect::kError, {"unavailable"}},
    {Excuse::kFull, "was told that its credentials had expired", Effect::kError, {"expired"}},
    {Excuse::kFull, "was throttled at one try or more, after its body was read", Effect::kError, {"throttle"}},
    {Excuse::kFull, "was throttled several times", Effect::kError, {"throttle"}},
    {Excuse::kFull, "found the service unavailable at every retry", Effect::kError, {"unavailable"}},
    {Excuse::kRetryable, "got no response, on a connection that stayed open"},
    {Excuse::kRetryable, "got half of its body, and then the connection fell silent"},
});
// clang-format on
static_assert(kFaultTraits.size() == json_names(FaultKind()).size());

bool fault_fits(FaultKind kind, const RequestTraits& request) {
  using enum FaultKind;
  const gateway::OperationTraits& operation = request.operation;
  const auto has = [&](gateway::SpecialFault fault) {
    return request.succeeded && (operation.special_faults & fault) != 0;
  };
  const bool writes = !operation.is_read_only();
  const bool wrote = writes && request.succeeded;
  // The part of a batch has no connection of its own.
  if (request.in_batch) {
    return kind == kUnavailable || kind == kDenied || (kind == kErrorAfterWrite && wrote);
  }
  switch (kind) {
    case kEmptyPage:
      return has(gateway::kEmptyPage) && request.page_entries > 0;
    case kShortPage:
      return has(gateway::kShortPage) && request.page_entries > 1;
    case kPartial:
      return has(gateway::kKeyErrors);
    case kErrorIn200:
      return has(gateway::kErrorIn200);
    case kLostResponse:
    case kErrorAfterWrite:
    case kKillAfter:
      return wrote;
    case kKillBefore:
      return writes;
    case kLateWrite:
    case kSlowWrite:
      return wrote && request.request_bytes <= kLateBodyBytesMax;
    case kConflict:
      return writes && request.conditional && &request.api == &gateway::kS3Api;
    case kBurstAfterBody:
      return writes && request.request_bytes > 0 &&
             request.api.has_buckets;  // others read it first
    case kStallInBody:
    case kCut:
    case kCorrupt: {
      const bool downloads = operation.kind == gateway::OperationKind::kRead ||
                             (kind == kCut && operation.kind == gateway::OperationKind::kList);
      return downloads && request.succeeded && request.response_bytes > 1;
    }
    case kDuplicate:
    case kReorder:
      return false;
    default:
      return true;
  }
}

}  // namespace

const FaultTraits& traits_of(FaultKind kind) {
  return kFaultTraits.at(static_cast<size_t>(kind));
}

bool can_begin_pair(FaultKind kind) {
  return traits_of(kind).effect && !costs_waiting(kind);
}

std::vector<FaultKind> fitting_faults(const RequestTraits& request) {
  std::vector<FaultKind> kinds;
  for (size_t i = 0; i < kFaultTraits.size(); ++i) {
    const auto kind = static_cast<FaultKind>(i);
    if (fault_fits(kind, request)) kinds.push_back(kind);
  }
  return kinds;
}

}  // namespace strata::fault_test
