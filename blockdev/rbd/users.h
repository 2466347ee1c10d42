// Users: which gateways have a volume open, in the row users.ID of the records (records.h).
//
//   "CHANGES EVICTIONS\n", then "CLIENT HOST\n" for each
//
// A volume is removed only if the row is what it was before its users were looked for, and the row
// is changed only while the volume is there. So of one who begins to use a volume and one who
// removes it, only one succeeds.
//
// Thread rule: plain data.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace strata::rbd {

struct Users {
  struct Gateway {
    uint64_t client = 0;  // Cluster::number()
    std::string host;
  };
  uint64_t changes = 0;                // of this row
  uint64_t evictions = 0;              // ClusterVolumes::evict
  std::vector<Gateway> gateways = {};  // also those that died with the volume open
};

[[nodiscard]] std::string encode_users(const Users& users);
// As far as it can be read. The empty text is a volume that was never used.
[[nodiscard]] Users decode_users(const std::string& row);

}  // namespace strata::rbd
