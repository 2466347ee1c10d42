// EventValidator: accepts only events that can happen to a folder, in their order. A recording may
// come from anyone, and its names become paths.
#pragma once

#include <map>

#include "blockdev/crash_test/model/call_log.h"

namespace strata::crash_test {

class EventValidator {
 public:
  // The log outlives it, and may gain inodes and texts between the events.
  explicit EventValidator(const CallLog& log) : log_(log) {}
  // After a refusal it is of no further use.
  [[nodiscard]] bool accept(const FileEvent& event);

 private:
  [[nodiscard]] uint32_t type_of(InodeId inode) const;
  [[nodiscard]] bool is_valid_name(const Dentry& entry) const;
  [[nodiscard]] bool is_printable(uint32_t text);
  [[nodiscard]] bool take_name(const Dentry& entry, InodeId inode);
  [[nodiscard]] bool give_name(const Dentry& entry, InodeId inode);
  [[nodiscard]] bool accept_rename(const FileEvent& event);

  const CallLog& log_;
  std::map<Dentry, InodeId> names_;
  std::map<InodeId, InodeId> parents_;  // the last of each folder that ever had a name
  std::vector<bool> printable_;         // by text
};

}  // namespace strata::crash_test
