// TreeLog: records the files and names of a folder, and knows which real file each inode of the
// recording is. Errors go to the writer.
//
// Thread rule: one thread.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <tuple>

#include "blockdev/crash_test/trace/content_log.h"
#include "blockdev/crash_test/trace/stopped_thread.h"
#include "blockdev/crash_test/trace/unseen.h"

namespace strata::crash_test {

class TreeLog {
 public:
  TreeLog(const WatchedFolder& folder, CallWriter& writer, ContentLog& content, UnseenList& unseen)
      : folder_(folder), writer_(writer), content_(content), unseen_(unseen) {}

  // kNoInode unless it is in the folder, or was deleted there and is still open.
  [[nodiscard]] InodeId find(const HeldFile& file) const;
  [[nodiscard]] bool has_name(InodeId inode) const { return nodes_[inode].links > 0; }
  // Records a new inode with all its content, but without a name.
  InodeId adopt(const HeldFile& file, int depth = 0);
  // Files outside the folder that the workload has filled and never synced. Any other counts as
  // synced when it moves in.
  [[nodiscard]] std::set<HeldFile::Key>& unsynced_outside() noexcept { return unsynced_outside_; }

  // Records which file has the name, if any. linked: the inode that a call has given this name.
  void update_name(const NamedFile& entry, InodeId linked = kNoInode);
  // Records the rename, if it has taken place. Either side may be outside the folder.
  void rename(const NamedFile& from, const NamedFile& to, bool exchange);
  // A call's other effects on the file are recorded: records its mode and owner, and notes its
  // time.
  void settle(InodeId inode, const HeldFile& file);

  // If the file has changed since settle(), records how, and names it as unseen.
  void catch_up(InodeId inode, const HeldFile& file);
  // The same for the whole folder. It reads only files whose time or size has changed.
  void catch_up_all();
  // The file changes between calls, so catch_up() must leave it alone.
  void expect_changes(InodeId inode) { nodes_[inode].changes_between_calls = true; }
  // The workload has ended: from now on such files are compared too.
  void expect_no_changes();

 private:
  using Stamp = std::tuple<time_t, long, off_t>;  // st_ctim and the size
  struct Node {
    HeldFile::Key key;
    Inode attributes;
    Stamp stamp = {};
    uint32_t links = 0;  // its names within the folder
    bool changes_between_calls = false;
    std::map<std::string, InodeId> children = {};
  };

  [[nodiscard]] static Stamp stamp_of(const struct stat& info);
  [[nodiscard]] InodeId child_of(InodeId folder, const std::string& name) const;
  [[nodiscard]] bool can_record(const HeldFile& file);
  [[nodiscard]] std::set<std::string> names_in(InodeId folder, const HeldFile& real);
  void set_name(InodeId folder, const std::string& name, InodeId inode);
  void drop_link(InodeId inode);
  void match_name(InodeId folder, const std::string& name, const HeldFile& real, int depth);
  void catch_up_names(InodeId folder, const HeldFile& real, int depth, bool recursive);
  template <typename Record>
  void as_unseen(const std::string& path, Record record);

  const WatchedFolder& folder_;
  CallWriter& writer_;
  ContentLog& content_;
  UnseenList& unseen_;
  std::deque<Node> nodes_;                   // by InodeId
  std::map<HeldFile::Key, InodeId> by_key_;  // the last file that had the number
  std::set<HeldFile::Key> unsynced_outside_;
  uint64_t assumed_syncs_ = 0;
};

}  // namespace strata::crash_test
