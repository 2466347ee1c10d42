// The readiness and start-up summary lines of a Ceph store.
#include "objstore/store/ceph/status_text.h"

#include <fmt/format.h>

#include "common/base/parse.h"

namespace strata::ceph_store {
namespace {

std::string full_text(const store::StoreStatus& store) {
  std::string words;
  for (const store::DriveStatus& pool : store.drives) {
    if (pool.full) words += fmt::format("; the pool {} is full: new data is refused", pool.id);
  }
  return words;
}

}  // namespace

std::string readiness_text(const store::StoreStatus& store) {
  if (store.cluster->serves) return "ready" + full_text(store);
  return "the Ceph cluster does not serve: " + store.cluster->findings;
}

std::string summary_text(const store::StoreStatus& store) {
  const store::ClusterStatus& cluster = *store.cluster;
  // Ceph takes some seconds to measure a new pool.
  const std::string space =
      cluster.available_bytes == 0 ? "" : format_size(cluster.available_bytes) + " free, ";
  return fmt::format("{}: {}, {} of {} drives up, {}{} {} with this one{}", cluster.name,
                     cluster.state, cluster.drives_up, cluster.drives, space, cluster.servers,
                     cluster.servers == 1 ? "server" : "servers", full_text(store));
}

}  // namespace strata::ceph_store
