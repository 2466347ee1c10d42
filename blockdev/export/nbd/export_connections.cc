// ExportConnections: adds and removes connections in the per-export map.
#include "blockdev/export/nbd/export_connections.h"

namespace strata::nbd {

std::unique_ptr<ExportConnections::Use> ExportConnections::join(std::string_view name) {
  const MutexLock lock(mutex_);
  Export& used = exports_[std::string(name)];
  if (used.connections >= connections_max_) return nullptr;
  ++used.connections;
  return std::make_unique<Use>(*this, std::string(name), used.order);
}

bool ExportConnections::has_exclusive(std::string_view name) {
  const MutexLock lock(mutex_);
  const auto found = exports_.find(name);
  return found != exports_.end() && found->second.order.has_exclusive();
}

void ExportConnections::leave(const std::string& name) {
  const MutexLock lock(mutex_);
  const auto found = exports_.find(name);
  if (--found->second.connections == 0) exports_.erase(found);
}

}  // namespace strata::nbd
