// DataObjects: finds an image's data pool, and names its objects as librbd does.
#include "blockdev/volume/rbd/data_objects.h"

#include <fmt/format.h>

#include <array>
#include <cerrno>

namespace strata::rbd {

std::unique_ptr<DataObjects> DataObjects::open(Image& image) {
  constexpr size_t kPrefixBytesMax = 256;
  const ceph::Pool& pool = image.connection().pool();
  std::array<char, kPrefixBytesMax> prefix{};
  const int64_t pool_id = image.api().get_data_pool_id(image.handle());
  rados_ioctx_t data_pool = nullptr;
  if (pool_id < 0 ||
      image.api().get_block_name_prefix(image.handle(), prefix.data(), prefix.size()) < 0 ||
      pool.api().ioctx_create2(pool.cluster().handle(), pool_id, &data_pool) < 0) {
    return nullptr;
  }
  return std::unique_ptr<DataObjects>(new DataObjects(pool.api(), data_pool, prefix.data()));
}

DataObjects::~DataObjects() {
  api_.ioctx_destroy(pool_);
}

bool DataObjects::pool_is_gone() const noexcept {
  // For a pool that exists, the empty buffer gives -ERANGE.
  char name = 0;
  return api_.ioctx_get_pool_name(pool_, &name, 0) == -ENOENT;
}

bool DataObjects::query_length(uint64_t object, uint64_t& bytes,
                               void (*done)(rados_completion_t, void*), void* argument) noexcept {
  rados_completion_t completion = nullptr;
  if (api_.aio_create_completion2(argument, done, &completion) < 0) return false;
  const std::string name = fmt::format("{}.{:016x}", prefix_, object);
  if (api_.aio_stat(pool_, name.c_str(), completion, &bytes, nullptr) >= 0) return true;
  api_.aio_release(completion);
  return false;
}

}  // namespace strata::rbd
