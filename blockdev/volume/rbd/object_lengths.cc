// ObjectLengths: the table of known object ends, which is read without a lock.
#include "blockdev/volume/rbd/object_lengths.h"

#include <algorithm>

namespace strata::rbd {
namespace {

// Bounds on the table size. The image may grow while open. The maximum takes 2.25 MiB for 1 TiB.
constexpr uint64_t kEndsMin = 1024;
constexpr uint64_t kEndsMax = 256 * kKiB;

// The part of a range that lies in one object.
struct InObject {
  uint64_t object;
  uint64_t begin;
  uint64_t end;
  [[nodiscard]] bool owns(uint64_t known_end) const noexcept {
    return known_end != 0 && (known_end - 1) / kObjectBytes == object;
  }
};

template <typename Visit>
void for_each_object(uint64_t offset, uint64_t length, Visit visit) noexcept {
  const uint64_t end = offset + length;
  while (offset < end) {
    const uint64_t object = offset / kObjectBytes;
    const uint64_t stop = std::min(end, (object + 1) * kObjectBytes);
    visit(InObject{object, offset, stop});
    offset = stop;
  }
}

}  // namespace

ObjectLengths::ObjectLengths(uint64_t image_bytes)
    : ends_(std::clamp(image_bytes / kObjectBytes + 1, kEndsMin, kEndsMax)),
      queries_(ends_.size(), Query::kNotBegun) {}

bool ObjectLengths::cover(uint64_t offset, uint64_t length) const noexcept {
  bool all = true;
  for_each_object(offset, length, [&](const InObject& part) {
    const uint64_t known = ends_[part.object % ends_.size()].load();
    all = all && part.owns(known) && part.end <= known;
  });
  return all;
}

void ObjectLengths::written(uint64_t offset, uint64_t length) noexcept {
  for_each_object(offset, length, [this](const InObject& part) {
    std::atomic<uint64_t>& end = ends_[part.object % ends_.size()];
    uint64_t known = end.load();
    while ((!part.owns(known) || known < part.end) && !end.compare_exchange_weak(known, part.end)) {
    }
  });
}

std::optional<uint64_t> ObjectLengths::begin_query(uint64_t offset) noexcept {
  const uint64_t object = offset / kObjectBytes;
  const MutexLock lock(mutex_);
  Query& query = queries_[object % queries_.size()];
  if (query != Query::kNotBegun) return std::nullopt;
  query = Query::kBegun;
  return object;
}

void ObjectLengths::end_query(uint64_t object, uint64_t object_bytes) noexcept {
  const MutexLock lock(mutex_);
  Query& query = queries_[object % queries_.size()];
  if (query != Query::kBegun) return;
  query = Query::kOver;
  written(object * kObjectBytes, std::min(object_bytes, kObjectBytes));
}

void ObjectLengths::cut(uint64_t offset, uint64_t length) noexcept {
  for_each_object(offset, length, [this](const InObject& part) {
    const MutexLock lock(mutex_);
    queries_[part.object % queries_.size()] = Query::kOver;
    std::atomic<uint64_t>& end = ends_[part.object % ends_.size()];
    const uint64_t left = part.begin % kObjectBytes == 0 ? 0 : part.begin;
    uint64_t known = end.load();
    while (part.owns(known) && known > left && !end.compare_exchange_weak(known, left)) {
    }
  });
}

void ObjectLengths::forget() noexcept {
  const MutexLock lock(mutex_);
  std::ranges::fill(queries_, Query::kNotBegun);
  for (std::atomic<uint64_t>& end : ends_) end.store(0, std::memory_order_relaxed);
}

}  // namespace strata::rbd
