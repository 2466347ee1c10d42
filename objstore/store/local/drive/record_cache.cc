// The record cache's sharded hash table and ring buffers.
#include "objstore/store/local/drive/record_cache.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/digest/checksum.h"

namespace strata::drive {

namespace {

// The slots take at most one part in so many of the memory.
constexpr uint64_t kSlotsDivisor = 4;
// A shard is chosen by the bits from here on, a bucket by the lowest ones.
constexpr unsigned kShardBitsAt = 48;

// In the ring it is followed by the key and the value.
struct CachedHead {
  uint64_t space;
  uint32_t key_bytes;
  uint32_t value_bytes;
};

}  // namespace

RecordCache::Key::Key(uint64_t space, std::string_view text)
    : space_(space), text_(text), hash_(digest::xxh3(as_bytes(text), space)) {}

RecordCache::RecordCache(size_t bytes)
    : ring_bytes_(
          std::max<uint64_t>((bytes - bytes / kSlotsDivisor) / kShards, 2 * kRecordBytesMax)),
      buckets_max_(std::max<uint64_t>(bytes / kSlotsDivisor / kShards / sizeof(Bucket), 1)) {
  for (Shard& shard : shards_) {
    shard.end = ring_bytes_;
    shard.buckets.resize(1);
  }
}

RecordCache::Shard& RecordCache::shard_of(const Key& key) {
  return shards_[(key.hash_ >> kShardBitsAt) % kShards];
}

bool RecordCache::is_live(const Shard& shard, const Slot& slot) const noexcept {
  return slot.at != 0 && shard.end - slot.at <= ring_bytes_;
}

std::optional<RecordCache::Miss> RecordCache::find(const Key& key, std::string& value) {
  Shard& shard = shard_of(key);
  const MutexLock lock(shard.mutex);
  for (const Slot& slot : shard.buckets[key.hash_ & (shard.buckets.size() - 1)]) {
    if (slot.hash != key.hash_ || !is_live(shard, slot)) continue;
    const char* const record = shard.ring.get() + slot.at % ring_bytes_;
    CachedHead head{};
    std::memcpy(&head, record, sizeof head);
    const std::string_view text(record + sizeof head, head.key_bytes);
    if (head.space != key.space_ || text != key.text_) break;
    value.assign(record + sizeof head + head.key_bytes, head.value_bytes);
    return std::nullopt;
  }
  return Miss{shard.changes};
}

void RecordCache::fill(const Key& key, std::string_view value, Miss miss) {
  Shard& shard = shard_of(key);
  const MutexLock lock(shard.mutex);
  if (shard.changes == miss.changes) keep(shard, key, value);
}

void RecordCache::changed(const Key& key, std::optional<std::string_view> value) {
  Shard& shard = shard_of(key);
  const MutexLock lock(shard.mutex);
  ++shard.changes;
  for (Slot& slot : shard.buckets[key.hash_ & (shard.buckets.size() - 1)]) {
    if (slot.hash != key.hash_ || slot.at == 0) continue;
    slot = Slot();
    --shard.slots_used;
  }
  if (value) keep(shard, key, *value);
}

void RecordCache::keep(Shard& shard, const Key& key, std::string_view value) {
  const size_t bytes = sizeof(CachedHead) + key.text_.size() + value.size();
  if (bytes > kRecordBytesMax) return;
  if (!shard.ring) shard.ring = std::make_unique_for_overwrite<char[]>(ring_bytes_);
  const uint64_t left = ring_bytes_ - shard.end % ring_bytes_;
  if (left < bytes) shard.end += left;
  char* const record = shard.ring.get() + shard.end % ring_bytes_;
  const CachedHead head{key.space_, static_cast<uint32_t>(key.text_.size()),
                        static_cast<uint32_t>(value.size())};
  std::memcpy(record, &head, sizeof head);
  std::ranges::copy(value, std::ranges::copy(key.text_, record + sizeof head).out);
  const Slot slot{.hash = key.hash_, .at = shard.end};
  shard.end += bytes;
  const size_t buckets = shard.buckets.size();
  if (2 * shard.slots_used > buckets * kWays && 2 * buckets <= buckets_max_) {
    const std::vector<Bucket> before =
        std::exchange(shard.buckets, std::vector<Bucket>(2 * buckets));
    shard.slots_used = 0;
    for (const Bucket& bucket : before) {
      for (const Slot& one : bucket) {
        if (is_live(shard, one)) insert_slot(shard, one);
      }
    }
  }
  insert_slot(shard, slot);
}

// It takes the slot of the same hash, else that of the oldest record.
void RecordCache::insert_slot(Shard& shard, Slot slot) {
  Bucket& bucket = shard.buckets[slot.hash & (shard.buckets.size() - 1)];
  auto* taken = std::ranges::find(bucket, slot.hash, &Slot::hash);
  if (taken == bucket.end()) taken = std::ranges::min_element(bucket, {}, &Slot::at);
  if (taken->at == 0) ++shard.slots_used;
  *taken = slot;
}

}  // namespace strata::drive
