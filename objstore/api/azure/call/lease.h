// The lease state machine. A lease is the exclusive right to change a blob or delete a container.
//
// Source: "Lease Blob", "Lease Container". Rules without I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/runtime/io/clock.h"

namespace strata::azure {

struct Lease {
  std::string id;                        // empty: no lease
  int32_t duration_seconds = -1;         // -1: until it is released
  io::WallTime expires{};                // only for a finite lease
  std::optional<io::WallTime> breaks{};  // when a break takes effect
};

enum class LeaseState : uint8_t { kAvailable, kLeased, kExpired, kBreaking, kBroken };
[[nodiscard]] LeaseState state_of(const Lease& lease, io::WallTime now) noexcept;
[[nodiscard]] std::string_view lease_state_name(LeaseState state) noexcept;
// Whether writes must present the lease id in this state.
[[nodiscard]] bool is_locked(LeaseState state) noexcept;

// The parameters of an x-ms-lease-action.
struct LeaseRequest {
  std::string action{};  // in lower case
  std::string id{};
  std::string proposed{};
  std::optional<int32_t> duration_seconds{};
  std::optional<int32_t> break_seconds{};
};
struct LeaseOutcome {
  int status = 200;
  std::optional<int64_t> seconds_left;  // until a broken lease ends
};
// Applies the action, or returns Azure's error. A new lease gets `new_id` unless the client
// proposes an id.
[[nodiscard]] Result<LeaseOutcome> act_on_lease(const LeaseRequest& request, io::WallTime now,
                                                const std::string& new_id, Lease& lease);

enum class LeaseOf : uint8_t { kBlob, kContainer };
// For writes: an active lease requires its id, and an id requires its lease. id: empty if not sent.
[[nodiscard]] Status check_lease(const Lease& lease, std::string_view id, io::WallTime now,
                                 LeaseOf what);
// For reads: the id is optional, but must match if sent.
[[nodiscard]] Status check_lease_of_read(const Lease& lease, std::string_view id, io::WallTime now,
                                         LeaseOf what);

}  // namespace strata::azure
