// CrcCache: a fixed-size cache of recently computed object CRC32Cs.
//
// Thread rule: any event loop.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/mutex.h"
#include "common/runtime/async/key_mutex.h"
#include "objstore/object/records/types.h"

namespace strata::gcs {

class CrcCache {
 public:
  // Identifies the current contents of one version.
  using Id = std::array<char, 16>;
  [[nodiscard]] static Id id_of(std::string_view bucket, const object::ObjectInfo& info);

  // The raw checksum; empty on a cache miss.
  [[nodiscard]] std::string find(const Id& id);
  // May evict another entry.
  void add(const Id& id, std::string_view crc32c);

  // Held while a large object is checksummed, so that concurrent requests read it only once.
  async::KeyMutex reading;

 private:
  struct Slot {
    Id id{};
    std::array<char, 4> crc32c{};
  };
  Mutex mutex_;
  std::vector<Slot> slots_ GUARDED_BY(mutex_);  // empty until something is added
};

}  // namespace strata::gcs
