// Queries a Ceph cluster's health, space usage and pool properties. Each query function calls a
// monitor and blocks for some milliseconds.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "common/net/ceph/cluster.h"

namespace strata::ceph {

struct Health {
  std::string state;     // "HEALTH_OK", "HEALTH_WARN", "HEALTH_ERR"
  std::string findings;  // the reasons, "; " between them
  uint64_t osds = 0;
  uint64_t osds_up = 0;
};
[[nodiscard]] Result<Health> query_health(Cluster& cluster);
[[nodiscard]] Result<Health> parse_health(const std::string& response);

struct Space {
  uint64_t stored_bytes = 0;     // in the pool, one copy counted
  uint64_t available_bytes = 0;  // that the pool can still take, one copy counted
};
// By the pools' names. One that was made seconds ago may be missing.
using Spaces = std::map<std::string, Space>;
[[nodiscard]] Result<Spaces> query_spaces(Cluster& cluster);
[[nodiscard]] Result<Spaces> parse_spaces(const std::string& response);

struct PoolInfo {
  bool full = false;        // it takes no new data: a drive is full, or its quota is used up
  bool quota_used = false;  // of bytes or of objects
  bool erasure_coded = false;
  bool overwrites = true;  // parts of objects can be written, as RBD needs
  uint32_t size = 0;       // copies, or chunks
  uint32_t min_size = 0;
  uint64_t quota_bytes = 0;  // 0: none
};
using Pools = std::map<std::string, PoolInfo>;
[[nodiscard]] Result<Pools> query_pools(Cluster& cluster);
[[nodiscard]] Result<Pools> parse_pools(const std::string& response);

// What the pool can still take, its quota counted.
[[nodiscard]] uint64_t space_left(const PoolInfo& info, const Space& space) noexcept;
// kInvalidArgument, with the advice, for an erasure-coded pool: its objects have no omap entries.
[[nodiscard]] Status check_replicated(Cluster& cluster, const std::string& pool,
                                      std::string_view advice);

}  // namespace strata::ceph
