// What /proc says about a tree of processes. Processes that end meanwhile are left out.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <set>
#include <span>
#include <vector>

namespace strata::harness {

[[nodiscard]] std::vector<pid_t> children_of(pid_t parent);
// Parents come before their children. left_out: with all below them.
[[nodiscard]] std::vector<pid_t> descendants_of(pid_t root, const std::set<pid_t>& left_out = {});

// Whether one of their threads computes, waits for a core, or waits for a disk.
[[nodiscard]] bool is_any_busy(std::span<const pid_t> processes);

// Whether one of them listens on a TCP port.
[[nodiscard]] bool is_any_listening(std::span<const pid_t> processes);
// Whether any process of this network listens on that TCP port.
[[nodiscard]] bool has_listener(uint16_t port);

}  // namespace strata::harness
