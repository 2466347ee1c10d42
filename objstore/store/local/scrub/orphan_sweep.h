// OrphanSweep: removes files of blobs that no record owns, while the store serves. They are left
// behind by writers whose file could not be removed, and by copies that were cancelled.
//
// A file stays if a record on any drive owns it, or did until a moment ago and a reader may still
// need it; if its blob's writer lives; if its record is damaged; and while it is young. Small blobs
// have no files: the scrub removes data that no record owns.
//
// Thread rule: as Worker.
#pragma once

#include <vector>

#include "common/base/mutex.h"
#include "common/runtime/io/clock.h"
#include "common/runtime/worker/worker.h"
#include "objstore/store/local/core.h"

namespace strata::store::local {

inline constexpr uint64_t kOrphanSweepRate = 4 * kMiB;
// The I/O charged for checking one file: one index lookup.
inline constexpr uint64_t kOrphanCheckBytes = 4 * kKiB;

class OrphanSweep final : public worker::Worker {
 public:
  // age: how old a file has to be. Core and clock outlive it.
  OrphanSweep(Core& core, const io::Clock& clock, Duration age)
      : core_(core), clock_(clock), age_(age) {}

  [[nodiscard]] std::string_view name() const noexcept override { return "orphans"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "removes files of blobs that nothing owns";
  }
  [[nodiscard]] Result<worker::Step> step() override;
  void begin() override {}
  [[nodiscard]] worker::Progress progress() const override;

 private:
  [[nodiscard]] std::vector<size_t> members() const;
  [[nodiscard]] bool next_folder(const std::vector<size_t>& members);
  [[nodiscard]] Result<bool> is_orphan(const drive::Drive& drive,
                                       const drive::BlobDirectory::Entry& entry) const;
  [[nodiscard]] bool may_own(const drive::Drive& drive, const drive::Id128& id) const;
  void begin_pass();
  void end_pass();

  Core& core_;
  const io::Clock& clock_;
  const Duration age_;
  // Used only by the worker's thread.
  bool in_pass_ = false;
  size_t member_ = 0;
  int folder_ = -1;  // the one whose entries are looked at
  std::vector<drive::BlobDirectory::Entry> entries_;

  mutable Mutex mutex_;
  worker::Progress shown_ GUARDED_BY(mutex_);
};

}  // namespace strata::store::local
