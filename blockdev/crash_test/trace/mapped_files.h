// MappedFiles: finds writes through shared mappings, which no system call shows, by comparison.
//
// Thread rule: one thread.
#pragma once

#include <map>

#include "blockdev/crash_test/trace/tree_log.h"

namespace strata::crash_test {

class MappedFiles {
 public:
  // may_sync: false if the folder's disk is recorded too, where a sync would hide a missing one.
  MappedFiles(const WatchedFolder& folder, CallWriter& writer, ContentLog& content,
              UnseenList& unseen, bool may_sync)
      : folder_(folder), writer_(writer), content_(content), unseen_(unseen), may_sync_(may_sync) {}

  // A file counts as mapped from here until it loses its last name.
  void add(InodeId inode, const HeldFile& file);
  void make_writable(InodeId inode);
  void remove(InodeId inode);
  // By the number in /proc/PID/maps; kNoInode if it is not mapped.
  [[nodiscard]] InodeId find(ino_t number) const;
  [[nodiscard]] bool empty() const noexcept { return files_.empty(); }
  [[nodiscard]] bool has_read_only() const noexcept { return writable_ < files_.size(); }

  // These record the pages that have changed.
  void compare(InodeId inode, FileRange range = {});
  void compare_all();
  void compare_if_cheap();
  // At the end. It relies on no hint of the kernel.
  void compare_thoroughly();

 private:
  struct Mapped {
    HeldFile file = {};
    bool writable = false;
    bool only_cached = false;  // pages outside the page cache are taken to be unchanged
    bool postponed = false;    // a comparison was left out
    uint64_t cost_bytes = 0;   // of the last whole comparison
  };

  const WatchedFolder& folder_;
  CallWriter& writer_;
  ContentLog& content_;
  UnseenList& unseen_;
  const bool may_sync_;
  std::map<InodeId, Mapped> files_;
  std::map<ino_t, InodeId> by_number_;
  size_t writable_ = 0;
  // For compare_if_cheap(). It counts bytes and not time, so that runs are alike.
  uint64_t budget_bytes_ = 512 * kMiB;
};

}  // namespace strata::crash_test
