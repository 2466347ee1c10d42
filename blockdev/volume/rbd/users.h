// Users: the servers that have a volume open, stored in the row users.ID (records.h).
//
//   "CHANGES EVICTIONS\n", then "CLIENT HOST\n" for each
//
// A removal succeeds only if the row is unchanged since the check for users, and the row changes
// only while the volume exists. So if an open races with a removal, only one succeeds.
//
// Thread rule: plain data.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace strata::rbd {

struct Users {
  struct Server {
    uint64_t client = 0;  // Cluster::number()
    std::string host;
  };
  uint64_t changes = 0;              // of this row
  uint64_t evictions = 0;            // ClusterVolumes::evict
  std::vector<Server> servers = {};  // also those that died with the volume open
};

[[nodiscard]] std::string encode_users(const Users& users);
// Decodes as much of the row as is valid. An empty row means that the volume was never used.
[[nodiscard]] Users decode_users(const std::string& row);

}  // namespace strata::rbd
