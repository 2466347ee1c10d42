// The events of a workload in words. All results are safe to print.
#pragma once

#include "blockdev/crash_test/model/folder_model.h"

namespace strata::crash_test {

// The paths that files had last at one point of the workload. The root is ".". A file that has
// no name yet goes by its first one.
class InodePaths {
 public:
  // The log outlives it.
  InodePaths(const CallLog& log, uint64_t point);
  [[nodiscard]] std::string of(InodeId inode) const;
  [[nodiscard]] std::string name_of(const Dentry& entry) const;

 private:
  const CallLog& log_;
  std::vector<Dentry> entries_;  // by inode
};

// "rename(new, conf)", "mark 3", or past the last event "the workload's end".
[[nodiscard]] std::string event_text(const CallLog& log, uint64_t index);

// Lines with the events around `culprit` and around the cut, and what the cut did to them.
[[nodiscard]] std::vector<std::string> calls_around(const FolderModel& model, const FolderCut& cut,
                                                    uint64_t culprit);

}  // namespace strata::crash_test
