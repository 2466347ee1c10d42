// ObjectLengths: how long the objects of an image are at least, as its writer has learnt.
//
// A full pool refuses the writes that make an object longer, and only those. librbd's cache would
// answer such a write before it is refused, and it would be lost. So a write may be answered early
// only if this covers it; any other one waits for the cluster and gets its own ENOSPC.
//
// It may forget, which costs a wait. If it is wrong, as for an image with other objects than
// Ceph's usual 4 MiB, the next flush fails: nothing is taken for flushed that is not.
//
// Thread rule: any thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <vector>

namespace strata::rbd {

class ObjectLengths {
 public:
  explicit ObjectLengths(uint64_t image_bytes);

  [[nodiscard]] bool cover(uint64_t offset, uint64_t length) const noexcept;
  // The cluster has these bytes.
  void written(uint64_t offset, uint64_t length) noexcept;
  // Before these bytes are trimmed: objects may end where they begin.
  void cut(uint64_t offset, uint64_t length) noexcept;
  // Another writer may trim anything.
  void forget() noexcept;

 private:
  // By an object's number, modulo their count: the offset in the image behind its last known byte,
  // which tells the object too; or 0.
  std::vector<std::atomic<uint64_t>> ends_;
};

}  // namespace strata::rbd
