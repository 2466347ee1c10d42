// The rules for what a sync makes durable.
#include "blockdev/crash_test/model/durable_points.h"

#include <sys/stat.h>

#include <algorithm>
#include <set>

#include "blockdev/crash_test/model/effects.h"

namespace strata::crash_test {
namespace {

// A checkpoint syncs at least this many folders in which nothing has changed.
constexpr size_t kCheckpointFolders = 3;

// The points after the syncs of folders that had nothing to make durable.
std::set<uint64_t> find_idle_syncs(const CallLog& log) {
  std::set<uint64_t> out;
  std::set<InodeId> changed;
  for (uint64_t index = 0; index < log.workload.size(); ++index) {
    const FileEvent& event = log.workload[index];
    if (changes_names(event)) changed.insert({event.inode, event.from.folder, event.to.folder});
    if (event.effect == Effect::kSync && S_ISDIR(log.inodes[event.inode].mode) &&
        changed.erase(event.inode) == 0) {
      out.insert(index + 1);
    }
  }
  return out;
}

// Reads the workload backwards. Each member is the nearest point of its kind that lies ahead.
class SyncsAhead {
 public:
  SyncsAhead(const CallLog& log, DurablePoints& out)
      : log_(log), out_(out), idle_syncs_(find_idle_syncs(log)), inodes_(log.inodes.size()) {}

  // Returns the event's durable point.
  uint64_t step_back_to(uint64_t index) {
    const FileEvent& event = log_.workload[index];
    if (changes_names(event)) return point_of_names(index, event);
    if (event.effect == Effect::kResize) {
      return std::min(synced(event.inode), inodes_[event.inode].size_synced);
    }
    if (!changes_bytes(event)) {
      note(event, index + 1);
      return 0;
    }
    if (!event.synchronous) return synced(event.inode);
    // The point right after it stands for a cut during the call, which can still tear it.
    inodes_[event.inode].size_synced = index + 2;
    return index + 2;
  }

 private:
  struct OfInode {
    uint64_t synced = kNeverDurable;
    uint64_t size_synced = kNeverDurable;
    uint64_t removed = kNeverDurable;
  };

  [[nodiscard]] bool is_folder(InodeId inode) const {
    return inode != kNoInode && S_ISDIR(log_.inodes[inode].mode);
  }

  [[nodiscard]] uint64_t synced(InodeId inode) const {
    return std::min(all_synced_, inodes_[inode].synced);
  }

  void note(const FileEvent& event, uint64_t point) {
    if (event.effect == Effect::kMark) mark_ = point;
    if (event.effect == Effect::kSyncAll) all_synced_ = point;
    if (event.effect == Effect::kSyncRange) inodes_[event.inode].size_synced = point;
    if (event.effect != Effect::kSync) return;
    inodes_[event.inode].synced = point;
    if (!idle_syncs_.contains(point)) return;
    std::erase_if(idle_folders_, [&](const auto& sync) { return sync.second == event.inode; });
    idle_folders_[point] = event.inode;
    if (idle_folders_.size() < kCheckpointFolders) return;
    checkpoint_ = idle_folders_.rbegin()->first;
    idle_folders_.erase(checkpoint_);
  }

  uint64_t point_of_names(uint64_t index, const FileEvent& event) {
    const bool renames = event.effect == Effect::kRename;
    const bool moves_folder = renames && (is_folder(event.inode) || is_folder(event.exchanged));
    const Dentry entries[] = {changed_entry(event), renames ? event.from : changed_entry(event)};
    // A durable change needs the earlier ones that made it possible.
    uint64_t point = synced(entries[0].folder);
    for (const Dentry& entry : entries) {
      const uint64_t changed_again = entries_.try_emplace(entry, kNeverDurable).first->second;
      point = std::min({point, changed_again, inodes_[entry.folder].removed});
    }
    if (moves_folder) point = std::min(point, folder_moved_);
    if (renames) point = with_source_synced(index, event, point);
    if (event.effect == Effect::kLink) point = with_file_synced(index, event, point);

    for (const Dentry& entry : entries) entries_[entry] = point;
    if (moves_folder) folder_moved_ = point;
    if (event.effect == Effect::kUnlink) inodes_[event.inode].removed = point;
    return point;
  }

  // A program that syncs both folders before its next mark may do so in either order.
  uint64_t with_source_synced(uint64_t index, const FileEvent& event, uint64_t point) {
    const uint64_t source = synced(event.from.folder);
    if (source >= point) return point;
    if (point < mark_ || event.exchanged != kNoInode) return source;
    out_.of_old_name[index] = source;
    return point;
  }

  // README.md has the reason for this exception.
  uint64_t with_file_synced(uint64_t index, const FileEvent& event, uint64_t point) {
    const uint64_t assumed = std::max(inodes_[event.inode].synced, checkpoint_);
    if (assumed >= point) return point;
    out_.kept_with_file.push_back(index);
    return assumed;
  }

  const CallLog& log_;
  DurablePoints& out_;
  const std::set<uint64_t> idle_syncs_;
  std::map<uint64_t, InodeId> idle_folders_;  // the nearest of those, one for each folder
  std::vector<OfInode> inodes_;
  std::map<Dentry, uint64_t> entries_;  // where the next change of each is durable
  uint64_t folder_moved_ = kNeverDurable;
  uint64_t all_synced_ = kNeverDurable;
  uint64_t checkpoint_ = kNeverDurable;
  uint64_t mark_ = kNeverDurable;
};

// An msync makes the writes durable that touch its range.
void apply_range_syncs(const std::vector<FileEvent>& events, std::vector<uint64_t>& points) {
  struct Pending {
    std::multimap<uint64_t, uint64_t> by_offset;
    uint64_t length_max = 0;
  };
  std::map<InodeId, Pending> files;
  for (const FileEvent& event : events) {
    if (event.effect == Effect::kSyncRange) files.try_emplace(event.inode);
  }
  for (uint64_t index = 0; index < events.size(); ++index) {
    const FileEvent& event = events[index];
    const auto file = files.find(event.inode);
    if (file == files.end()) continue;
    auto& [writes, length_max] = file->second;
    if (changes_bytes(event)) {
      writes.emplace(event.offset, index);
      length_max = std::max(length_max, event.length);
    }
    if (event.effect != Effect::kSyncRange) continue;
    auto write = writes.lower_bound(event.offset - std::min(event.offset, length_max));
    while (write != writes.end() && write->first < event.offset + event.length) {
      const bool touches = write->first + events[write->second].length > event.offset;
      if (touches) points[write->second] = std::min(points[write->second], index + 1);
      write = touches ? writes.erase(write) : std::next(write);
    }
  }
}

}  // namespace

DurablePoints find_durable_points(const CallLog& log) {
  DurablePoints out;
  out.of_event.resize(log.workload.size());
  SyncsAhead ahead(log, out);
  for (uint64_t left = log.workload.size(); left > 0; --left) {
    out.of_event[left - 1] = ahead.step_back_to(left - 1);
  }
  std::ranges::reverse(out.kept_with_file);
  apply_range_syncs(log.workload, out.of_event);
  return out;
}

}  // namespace strata::crash_test
