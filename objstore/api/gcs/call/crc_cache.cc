// Key derivation and slot lookup for CrcCache.
#include "objstore/api/gcs/call/crc_cache.h"

#include <fmt/format.h>

#include <cstring>

#include "common/base/digest/checksum.h"

namespace strata::gcs {

namespace {

constexpr size_t kCrcSlots = 65'536;  // 1.25 MiB

size_t slot_number(const CrcCache::Id& id) noexcept {
  size_t number = 0;
  std::memcpy(&number, id.data(), sizeof(number));
  return number % kCrcSlots;
}

}  // namespace

CrcCache::Id CrcCache::id_of(std::string_view bucket, const object::ObjectInfo& info) {
  // The generation is not enough: Azure clients can change the data without changing it.
  const std::string text =
      fmt::format("{} {} {} {} {}/{}", info.generation, info.size_bytes,
                  info.modified.time_since_epoch().count(), info.etag, bucket, info.key);
  Id id{};
  digest::sha256(as_bytes(text)).copy(id.data(), id.size());
  return id;
}

std::string CrcCache::find(const Id& id) {
  const MutexLock lock(mutex_);
  if (slots_.empty()) return {};
  const Slot& slot = slots_[slot_number(id)];
  return slot.id == id ? std::string(slot.crc32c.data(), slot.crc32c.size()) : std::string();
}

void CrcCache::add(const Id& id, std::string_view crc32c) {
  const MutexLock lock(mutex_);
  slots_.resize(kCrcSlots);
  Slot& slot = slots_[slot_number(id)];
  slot.id = id;
  crc32c.copy(slot.crc32c.data(), slot.crc32c.size());
}

}  // namespace strata::gcs
