// StateFolder: puts one crash state after another into an ordinary folder. The first costs as much
// as the whole folder; each later one only what differs, and what the checker has changed.
//
// Thread rule: the main thread of a worker (harness/worker.h).
#pragma once

#include <set>
#include <string>

#include "blockdev/crash_test/folder/placed_tree.h"
#include "blockdev/crash_test/trace/change_watcher.h"

namespace strata::crash_test {

class StateFolder {
 public:
  // The model and the descriptor of its recording outlive it. Whatever is at the absolute paths
  // `folder` and `attic` is reused or replaced, and both are removed at the end.
  StateFolder(const FolderModel& model, int recording, std::string folder, std::string attic);

  // changes: those of a FolderState. kCorrupt if they give a folder two names.
  [[nodiscard]] Status show(FolderTree changes);
  // Tells it what a command has done to the folder since show().
  void was_changed(FolderChanges changes) { foreign_ = std::move(changes); }
  // Processes that are not traced use the folder, so each state is built anew from now on.
  void expect_outsiders() { has_outsiders_ = true; }

 private:
  [[nodiscard]] Status take_over();
  [[nodiscard]] Status look_for_outsiders();
  [[nodiscard]] Status rebuild();
  [[nodiscard]] Status undo(const FolderChanges& foreign);
  [[nodiscard]] Status update();
  [[nodiscard]] Status update_names();
  [[nodiscard]] Status update_contents();
  [[nodiscard]] Status attach(const Dentry& entry, InodeId inode);
  void review_differences(const FolderTree& next);
  void review_entries_of(InodeId folder);
  [[nodiscard]] InodeId wanted_at(const Dentry& entry) const;

  const FolderModel& model_;
  const int recording_;
  PlacedTree tree_;
  FolderTree wanted_;  // over the model's base
  FolderChanges foreign_;
  uint64_t shown_ = 0;
  bool has_outsiders_ = false;
  // These may differ from what is wanted. Those that cannot be reached wait for a later state.
  std::set<Dentry> stale_names_;
  std::set<InodeId> stale_files_;
};

}  // namespace strata::crash_test
