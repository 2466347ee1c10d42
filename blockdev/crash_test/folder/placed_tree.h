// PlacedTree: a real folder, and the record of which inode of a log stands where in it. An inode
// that loses its last name waits in a second folder, the attic, for its next one.
//
// It follows no symbolic link, and changes a file only if that is still the one it placed and has
// no name elsewhere. After an error, only reset() may be called.
//
// Thread rule: one thread.
#pragma once

#include <sys/stat.h>

#include <array>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "blockdev/crash_test/model/folder_model.h"
#include "common/base/unique_fd.h"

namespace strata::crash_test {

class PlacedTree {
 public:
  // The log outlives it. Both paths are on one filesystem.
  PlacedTree(const CallLog& log, std::string root, std::string attic);
  // Removes both folders.
  ~PlacedTree();
  PlacedTree(const PlacedTree&) = delete;
  PlacedTree& operator=(const PlacedTree&) = delete;

  // Replaces whatever is at the two paths by empty folders.
  [[nodiscard]] Status reset();
  // In place of the first reset(): keeps the plain files and folders that stand where one is
  // wanted, and removes the rest. Returns those that it has kept. Their bytes count as unknown.
  [[nodiscard]] Result<std::vector<InodeId>> take_over(
      const std::function<InodeId(const Dentry&)>& wanted);

  [[nodiscard]] size_t name_count() const { return entries_.size(); }
  [[nodiscard]] bool has(InodeId inode) const { return placed_.contains(inode); }
  // Both return kNoInode if there is none.
  [[nodiscard]] InodeId inode_at(const Dentry& entry) const;
  [[nodiscard]] InodeId inode_numbered(ino_t number) const;
  // Whether a name of it can be reached from the root.
  [[nodiscard]] bool is_visible(InodeId inode) const;
  [[nodiscard]] const std::set<Dentry>& names_of(InodeId inode) const {
    return placed_.at(inode).names;
  }
  // What the file is known to hold.
  [[nodiscard]] FileContent& content_of(InodeId file) { return placed_.at(file).content; }

  // Makes the inode, empty, if it is not there yet. A folder has no other name.
  [[nodiscard]] Status add_name(const Dentry& entry, InodeId inode);
  [[nodiscard]] Status take_name(const Dentry& entry);
  [[nodiscard]] Status write(InodeId file, const FileContent& wanted, int recording);
  // Removes what someone else has made of these names, by folder. Returns those that it had placed.
  [[nodiscard]] Result<std::set<Dentry>> evict(
      const std::map<InodeId, std::set<std::string>>& names);

  // The calls above give the owner all rights where they need them. settle() sets the mode,
  // owner and times of the inodes that they have touched, and of the ones passed to unsettle().
  void unsettle(InodeId inode) { unsettled_.insert(inode); }
  [[nodiscard]] Status settle(const std::function<const Inode&(InodeId)>& wanted);
  // Whether all other inodes are as settle() has left them. It costs a stat for each name.
  [[nodiscard]] Result<bool> is_undisturbed();

 private:
  using Stamp = std::array<uint64_t, 7>;  // fields of statx
  struct Placed {
    dev_t device = 0;  // a file that is mounted over it may have the same number
    ino_t number = 0;
    std::set<Dentry> names;  // none: it is the root, or in the attic
    FileContent content;
    Stamp settled = {};
  };
  // Arguments for the *at() calls.
  struct Spot {
    UniqueFd folder;  // invalid: `name` is an absolute path
    std::string name;
  };

  [[nodiscard]] static Stamp stamp_at(int folder, const std::string& name);
  [[nodiscard]] std::string attic_path(InodeId inode) const;
  // The inode, its folder, and so on up to the root or the attic.
  [[nodiscard]] std::vector<InodeId> ancestry(InodeId inode) const;
  [[nodiscard]] Result<Spot> spot_of(InodeId inode);
  [[nodiscard]] Result<Spot> spot_in(InodeId folder, const std::string& name);
  [[nodiscard]] Result<struct stat> verify(InodeId inode, const Spot& spot) const;
  [[nodiscard]] Status unlock(InodeId inode, const Spot& spot);
  [[nodiscard]] Result<UniqueFd> open_inode(InodeId inode, const Spot& spot, int flags);
  [[nodiscard]] Status create(InodeId inode, const Spot& spot);
  [[nodiscard]] bool adopt(InodeId inode, int folder, const std::string& name);
  void note_inode(InodeId inode, dev_t device, ino_t number);
  void note_name(const Dentry& entry, InodeId inode);
  [[nodiscard]] Status set_attributes(InodeId inode, const Spot& spot, const Inode& wanted);
  // Drops the name and those below it from the record, and adds the inodes that have none left.
  void forget_names(const Dentry& top, std::set<InodeId>& nameless);

  const CallLog& log_;
  const std::string root_;
  const std::string attic_;
  const time_t file_time_;  // in the past, so that any later write shows
  std::unordered_map<std::string_view, uint32_t> text_indexes_;
  std::unordered_map<InodeId, Placed> placed_;
  std::unordered_map<ino_t, InodeId> by_number_;
  std::map<Dentry, InodeId> entries_;
  std::set<InodeId> unsettled_;
  // Big files stay open, so that no new file gets their number and evict() can recognise them.
  std::map<InodeId, UniqueFd> pinned_;
};

}  // namespace strata::crash_test
