// FolderCopy: a job's private copy of the user's folder, in which `fault-test -- COMMAND` runs.
//
// The copy of /a/b is BASE/a/b, and the other entries of / and /a are links, so ../bin/prog works.
// This class writes only below BASE, and never through a link.
//
// Thread rule: one thread.
#pragma once

#include <map>
#include <set>
#include <string>

#include "common/base/unique_fd.h"
#include "strata/fault_test/copy_plan.h"
#include "strata/fault_test/file_walk.h"

namespace strata::app {

class FolderCopy {
 public:
  // The plan outlives this. base: a path in a temporary folder.
  FolderCopy(const FolderCopyPlan& plan, std::string base)
      : plan_(plan), base_(std::move(base)), path_(base_ + plan.folder) {}

  // Makes the copy, or undoes what has changed in it, and makes it this process's current folder.
  // No command may be running.
  [[nodiscard]] Status restore_and_enter();
  // What was written, made or removed since then, relative to path().
  [[nodiscard]] Result<std::set<std::string>> changed_paths();
  // Whether the path was copied or linked, and not made by a command.
  [[nodiscard]] bool is_original(const std::string& path) const;
  // The entries that lead out of the copy, to the user's real files.
  [[nodiscard]] const std::set<std::string>& links_out() const { return links_out_; }

  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] const std::string& real_path() const { return plan_.folder; }
  // An argument or a script, with its absolute paths into the real folder led to the copy.
  [[nodiscard]] std::string redirected(std::string_view text) const;
  // Does that to each variable of this process.
  void redirect_environment() const;

 private:
  using Tree = std::map<std::string, FileStatus>;

  [[nodiscard]] Status make_anew();
  [[nodiscard]] Status undo_changes();
  [[nodiscard]] Status copy_tree(const std::string& top);
  [[nodiscard]] Result<bool> copy_entry(const std::string& path, const FileStatus& status);
  void read_events();

  const FolderCopyPlan& plan_;
  const std::string base_;
  const std::string path_;
  bool is_made_ = false;
  std::vector<std::string> parents_;    // of path_, up to base_
  std::map<std::string, Tree> copied_;  // by the entry of path_ that they are in
  std::set<std::string> links_out_;
  // Only entries in which inotify has seen a change, or which it cannot watch, are walked. So the
  // cost of a run does not grow with a project's sources.
  UniqueFd events_;
  std::map<int, std::string> watched_;
  std::set<std::string> walked_;
};

}  // namespace strata::app
