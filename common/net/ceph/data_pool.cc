// Reads the name of a pool's data pool, and opens it.
#include "common/net/ceph/data_pool.h"

#include <array>
#include <cerrno>

namespace strata::ceph {

Result<std::string> data_pool_of(Cluster& cluster, const std::string& pool) {
  constexpr size_t kNameBytesMax = 1024;
  TRY_ASSIGN(const std::unique_ptr<Pool> opened, cluster.open_pool(pool, kStoreNamespace));
  std::array<char, kNameBytesMax> name{};
  const int bytes = cluster.api().getxattr(opened->handle(), kDataPoolObject, kDataPoolAttribute,
                                           name.data(), name.size());
  if (bytes == -ENOENT) return std::string();
  if (bytes < 0) return errno_error(-bytes, "looking for the data pool of " + pool);
  return std::string(name.data(), static_cast<size_t>(bytes));
}

Status open_data_pool(PoolConnection& connection, const std::string& name) {
  if (connection.data_handle != nullptr) return {};
  TRY_ASSIGN(rados_ioctx_t handle, connection.cluster->open_handle(name, kStoreNamespace));
  rados_ioctx_t none = nullptr;
  if (!connection.data_handle.compare_exchange_strong(none, handle)) {
    connection.api.ioctx_destroy(handle);
  }
  return {};
}

}  // namespace strata::ceph
