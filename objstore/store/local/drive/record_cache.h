// RecordCache: an in-memory cache of recently read or written index records.
//
// A look-up in RocksDB visits a filter, an index and a block for each level, even when all of them
// are in memory, and takes longer the more keys there are. This takes two reads of memory.
//
// Records lie one behind the other in a ring, so the oldest go first and nothing is allocated for
// one. Memory is touched only as it is used.
//
// Thread rule: any thread. Nothing blocks.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/mutex.h"

namespace strata::drive {

class RecordCache {
 public:
  // Key and value together; longer records are not kept.
  static constexpr size_t kRecordBytesMax = 2048;

  explicit RecordCache(size_t bytes);

  // space: keeps the keys of different tables and drives apart.
  class Key {
   public:
    Key(uint64_t space, std::string_view text);

   private:
    friend RecordCache;
    uint64_t space_;
    std::string_view text_;
    uint64_t hash_;
  };
  // The token that a missed find() returns, to be passed to fill().
  struct Miss {
    uint64_t changes = 0;
  };
  // On a hit, sets `value` and returns nullopt.
  [[nodiscard]] std::optional<Miss> find(const Key& key, std::string& value);
  // Caches the value that was read after a miss. Does nothing if the record may have changed since
  // the miss.
  void fill(const Key& key, std::string_view value, Miss miss);
  // Call it after each change of the record. value: absent if it is gone, or is not to be kept.
  void changed(const Key& key, std::optional<std::string_view> value);

 private:
  static constexpr size_t kShards = 32;
  static constexpr size_t kWays = 8;
  struct Slot {
    uint64_t hash = 0;
    uint64_t at = 0;  // in all that was ever written to the ring; 0: none
  };
  using Bucket = std::array<Slot, kWays>;
  struct Shard {
    Mutex mutex;
    std::unique_ptr<char[]> ring GUARDED_BY(mutex);
    uint64_t end GUARDED_BY(mutex) = 0;
    std::vector<Bucket> buckets GUARDED_BY(mutex);  // a power of two of them
    uint64_t slots_used GUARDED_BY(mutex) = 0;
    uint64_t changes GUARDED_BY(mutex) = 0;
  };

  [[nodiscard]] Shard& shard_of(const Key& key);
  [[nodiscard]] bool is_live(const Shard& shard, const Slot& slot) const noexcept
      REQUIRES(shard.mutex);
  void keep(Shard& shard, const Key& key, std::string_view value) REQUIRES(shard.mutex);
  static void insert_slot(Shard& shard, Slot slot) REQUIRES(shard.mutex);

  const uint64_t ring_bytes_;
  const uint64_t buckets_max_;
  std::array<Shard, kShards> shards_;
};

}  // namespace strata::drive
