// LiveWriters: the blobs that are being written, or wait for the commit that will own them. Their
// files have no record yet and must not be taken for orphans.
//
// Thread rule: every method from any thread.
#pragma once

#include <set>

#include "common/base/mutex.h"
#include "objstore/store/local/drive/id128.h"

namespace strata::store::local {

class LiveWriters {
 public:
  // Lives as long as the blob's writer: until a commit has ended that owns it, or failed.
  class Entry {
   public:
    Entry(LiveWriters& owner, const drive::Id128& id) : owner_(owner), id_(id) {
      const MutexLock lock(owner_.mutex_);
      owner_.ids_.insert(id_);
    }
    ~Entry() {
      const MutexLock lock(owner_.mutex_);
      owner_.ids_.erase(id_);
    }
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;

   private:
    LiveWriters& owner_;
    const drive::Id128 id_;
  };

  [[nodiscard]] bool contains(const drive::Id128& id) const {
    const MutexLock lock(mutex_);
    return ids_.contains(id);
  }

 private:
  mutable Mutex mutex_;
  std::set<drive::Id128> ids_ GUARDED_BY(mutex_);
};

}  // namespace strata::store::local
