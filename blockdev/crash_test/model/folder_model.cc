// The rules for what survives a cut, and the folder that results.
#include "blockdev/crash_test/model/folder_model.h"

#include <algorithm>
#include <set>
#include <utility>

#include "blockdev/crash_test/model/effects.h"
#include "common/base/fault_sampling.h"

namespace strata::crash_test {
namespace {

// A longer write tears in larger units, so that a hole of terabytes costs no more than this.
constexpr uint64_t kTornPartsMax = 4096;

// Applies events to the changes over a base.
class TreeEditor {
 public:
  TreeEditor(const CallLog& log, const FolderTree& base, FolderTree& changes)
      : log_(log), base_(base), changes_(changes) {}

  void apply(const FileEvent& event) {
    if (changes_bytes(event)) write(event, event.offset, event.offset + event.length);
    if (changes_names(event)) {
      if (event.effect != Effect::kLink) changes_.names[event.from] = event.exchanged;
      if (event.effect != Effect::kUnlink) changes_.names[event.to] = event.inode;
    }
    if (event.effect == Effect::kResize) {
      FileContent& file = content(event.inode);
      file.extents.unmap(event.length, UINT64_MAX - event.length);
      file.size = event.length;
    }
    if (event.effect == Effect::kAttributes) {
      changes_.attributes[event.inode] = {.mode = static_cast<uint32_t>(event.offset),
                                          .uid = static_cast<uint32_t>(event.length),
                                          .gid = static_cast<uint32_t>(event.position),
                                          .link_target = log_.inodes[event.inode].link_target};
    }
  }

  // The part of a write between these offsets of its file.
  void write(const FileEvent& event, uint64_t from, uint64_t to) {
    if (from == to) return;
    FileContent& file = content(event.inode);
    if (event.effect == Effect::kZero) {
      file.extents.unmap(from, to - from);
    } else {
      file.extents.map(from, {to - from, event.position + from - event.offset});
    }
    file.size = std::max(file.size, to);
  }

  [[nodiscard]] uint64_t size_of(InodeId inode) const {
    for (const FolderTree* tree : {&std::as_const(changes_), &base_}) {
      const auto file = tree->contents.find(inode);
      if (file != tree->contents.end()) return file->second.size;
    }
    return 0;
  }

 private:
  FileContent& content(InodeId inode) {
    const auto [file, is_new] = changes_.contents.try_emplace(inode);
    if (is_new && base_.contents.contains(inode)) file->second = base_.contents.at(inode);
    return file->second;
  }

  const CallLog& log_;
  const FolderTree& base_;
  FolderTree& changes_;
};

class FolderStateBuilder {
 public:
  FolderStateBuilder(const FolderModel& model, const FolderCut& cut, FolderState& out)
      : model_(model), cut_(cut), out_(out), tree_(model.log(), model.base(), out.changes) {}

  void add(uint64_t index) {
    const FileEvent& event = model_.log().workload[index];
    const bool unsynced = model_.durable().of_event[index] > cut_.point;
    if (event.effect == Effect::kMark) ++out_.marks;
    if (unsynced) ++out_.unsynced;
    if (!unsynced || index < (changes_bytes(event) ? cut_.floor : cut_.names)) {
      tree_.apply(event);
      if (event.effect == Effect::kResize && event.length == 0) stale_.erase(event.inode);
    } else if (changes_bytes(event)) {
      const bool all_lost = cut_.kept == KeptWrites::kNone || lost_sizes_.contains(event.inode);
      const uint64_t kept = all_lost ? 0 : keep_parts(index, event);
      if (kept < event.length) out_.lost.push_back({index, kept});
    } else {
      lose_metadata(index, event);
    }
  }

 private:
  void lose_metadata(uint64_t index, const FileEvent& event) {
    out_.lost.push_back({index});
    metadata_lost_ = true;
    if (event.effect == Effect::kResize) lost_sizes_.insert(event.inode);
    const auto old_name = model_.durable().of_old_name.find(index);
    if (old_name != model_.durable().of_old_name.end() && old_name->second <= cut_.point) {
      out_.changes.names[event.from] = kNoInode;
    }
  }

  // Returns how many bytes survive.
  uint64_t keep_parts(uint64_t index, const FileEvent& event) {
    const uint64_t block = model_.block_bytes();
    const uint64_t unit = block * (1 + event.length / block / kTornPartsMax);
    const uint64_t size = tree_.size_of(event.inode);
    const uint64_t end = event.offset + event.length;
    const bool is_first = !std::exchange(met_write_, true);
    ExtentMap& stale = stale_[event.inode];
    bool may_grow = !metadata_lost_;
    uint64_t kept = 0;
    for (uint64_t start = event.offset / unit * unit; start < end; start += unit) {
      const uint64_t from = std::max(start, event.offset);
      const uint64_t to = std::min(start + unit, end);
      const auto next_stale = stale.first_from(start);
      const bool is_stale = next_stale != stale.pieces().end() && next_stale->first < start + unit;
      const bool chosen = cut_.kept == KeptWrites::kLater ? !is_first : draws_part(index, start);
      if (chosen && !is_stale && (to <= size || may_grow)) {
        tree_.write(event, from, to);
        kept += to - from;
      } else {
        stale.map(from, {to - from});
        may_grow = may_grow && to <= size;
      }
    }
    return kept;
  }

  // The same for every point and floor, so that a failing cut can be narrowed. The seed also
  // chooses whether a half, a quarter or an eighth is lost.
  [[nodiscard]] bool draws_part(uint64_t index, uint64_t start) const {
    return mix_bits(mix_bits(mix_bits(cut_.seed) + index) + start) % (2U << cut_.seed % 3) != 0;
  }

  const FolderModel& model_;
  const FolderCut& cut_;
  FolderState& out_;
  TreeEditor tree_;
  // A block is written back whole: if it lacks one write, it lacks all later ones.
  std::map<InodeId, ExtentMap> stale_;
  std::set<InodeId> lost_sizes_;
  bool metadata_lost_ = false;
  bool met_write_ = false;
};

}  // namespace

FolderModel::FolderModel(const CallLog& log, uint64_t block_bytes)
    : log_(log), block_bytes_(block_bytes), durable_(find_durable_points(log)) {
  const FolderTree empty;
  TreeEditor tree(log, empty, base_);
  for (const FileEvent& event : log.setup) tree.apply(event);
}

FolderState FolderModel::state_after(const FolderCut& cut) const {
  FolderState out;
  FolderStateBuilder builder(*this, cut, out);
  for (uint64_t index = 0; index < cut.point; ++index) builder.add(index);
  // A temporary name that came and went is no change.
  std::erase_if(out.changes.names, [this](const auto& name) {
    return name.second == kNoInode && !base_.names.contains(name.first);
  });
  return out;
}

}  // namespace strata::crash_test
