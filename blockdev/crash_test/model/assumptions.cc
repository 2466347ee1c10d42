// Finds an example of each assumption in the workload.
#include "blockdev/crash_test/model/assumptions.h"

#include <fmt/format.h>

#include <set>

#include "blockdev/crash_test/model/effects.h"
#include "blockdev/crash_test/model/event_text.h"

namespace strata::crash_test {
namespace {

std::string assumption_on_new_names(const FolderModel& model) {
  const std::vector<uint64_t>& events = model.durable().kept_with_file;
  if (events.empty()) return "";
  const CallLog& log = model.log();
  return fmt::format(
      "Assumed: the fsync of the new `{}`{} also made its name durable. ext4, XFS and btrfs "
      "do that; POSIX asks for an fsync of its folder.",
      InodePaths(log, events.front() + 1).of(log.workload[events.front()].inode),
      events.size() > 1 ? fmt::format(" (and {} more)", events.size() - 1) : "");
}

// As in a compaction: an old file is removed while the name of a new, synced one is not durable.
std::string assumption_on_order(const FolderModel& model) {
  const CallLog& log = model.log();
  std::map<InodeId, uint64_t> named_by;
  std::set<InodeId> synced;
  std::set<InodeId> at_risk;
  for (uint64_t index = 0; index < log.workload.size(); ++index) {
    const FileEvent& event = log.workload[index];
    const auto has_durable_name = [&](InodeId inode) {
      return !named_by.contains(inode) || model.durable().of_event[named_by[inode]] <= index;
    };
    if (event.effect != Effect::kUnlink) {
      if (changes_names(event)) named_by[event.inode] = index;
      if (event.effect == Effect::kSync) synced.insert(event.inode);
      if (synced.contains(event.inode)) at_risk.insert(event.inode);
      continue;
    }
    at_risk.erase(event.inode);
    if (!has_durable_name(event.inode)) continue;
    std::erase_if(at_risk, has_durable_name);
    if (at_risk.empty()) continue;
    return fmt::format(
        "Assumed: {} reaches the disk before {}, as with a journal. POSIX asks for an "
        "fsync of the folder between them.",
        event_text(log, named_by[*at_risk.rbegin()]), event_text(log, index));
  }
  return "";
}

}  // namespace

std::string describe_assumption(const FolderModel& model) {
  const std::string names = assumption_on_new_names(model);
  const std::string order = assumption_on_order(model);
  return names + (names.empty() || order.empty() ? "" : "\n") + order;
}

}  // namespace strata::crash_test
