// Names are recorded by looking at the folder after a call, not by imitating the call. So the same
// code serves the first content, calls that were killed, and changes that no call explains.
#include "blockdev/crash_test/trace/tree_log.h"

#include <fmt/format.h>
#include <sys/xattr.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "common/base/strings.h"

namespace strata::crash_test {
namespace {

// Labels such as SELinux's are on every file, and come back by themselves.
bool has_user_xattr(const HeldFile& file) {
  std::array<char, 1024> names{};
  const ssize_t length = listxattr(file.path_in_proc().c_str(), names.data(), names.size());
  if (length <= 0) return length < 0 && errno == ERANGE;
  return std::ranges::any_of(split({names.data(), static_cast<size_t>(length)}, '\0'),
                             [](std::string_view name) { return name.starts_with("user."); });
}

Error folders_too_deep() {
  return Error(Code::kTooLarge,
               fmt::format("folders are nested more than {} deep", kTracedDepthMax));
}

}  // namespace

TreeLog::Stamp TreeLog::stamp_of(const struct stat& info) {
  return {info.st_ctim.tv_sec, info.st_ctim.tv_nsec, info.st_size};
}

InodeId TreeLog::find(const HeldFile& file) const {
  const auto found = by_key_.find(file.key());
  if (!file.exists() || found == by_key_.end()) return kNoInode;
  const Node& node = nodes_[found->second];
  if (((node.attributes.mode ^ file.info.st_mode) & S_IFMT) != 0) return kNoInode;
  // The number of a deleted file is soon used again, and perhaps outside the folder.
  const bool is_same = node.links > 0 || (file.info.st_nlink == 0 && folder_.holds(file.path()));
  return is_same ? found->second : kNoInode;
}

InodeId TreeLog::child_of(InodeId folder, const std::string& name) const {
  if (folder == kNoInode) return kNoInode;
  const auto found = nodes_[folder].children.find(name);
  return found == nodes_[folder].children.end() ? kNoInode : found->second;
}

bool TreeLog::can_record(const HeldFile& file) {
  const bool is_foreign = S_ISCHR(file.info.st_mode) || S_ISBLK(file.info.st_mode) ||
                          (file.is_folder() && file.info.st_dev != folder_.device);
  if (is_foreign) unseen_.add(Unseen::kLeftOut, folder_.shown(file.path()));
  return file.exists() && !is_foreign;
}

// Those in the real folder and those in the recording.
std::set<std::string> TreeLog::names_in(InodeId folder, const HeldFile& real) {
  std::set<std::string> names;
  if (!writer_.status().ok()) return names;
  for (const auto& [name, inode] : nodes_[folder].children) names.insert(name);
  std::error_code error;
  std::filesystem::directory_iterator at(real.path_in_proc(), error);
  for (const std::filesystem::directory_iterator end; !error && at != end; at.increment(error)) {
    names.insert(at->path().filename());
  }
  if (error && error.value() != ENOENT) {
    writer_.fail_unless(errno_error(error.value(), "listing " + folder_.shown(real.path())));
  }
  return names;
}

InodeId TreeLog::adopt(const HeldFile& file, int depth) {
  const auto inode = static_cast<InodeId>(nodes_.size());
  const Inode attributes{file.info.st_mode, file.info.st_uid, file.info.st_gid, file.link_target()};
  nodes_.push_back(
      {.key = file.key(), .attributes = attributes, .links = inode == kRootInode ? 1U : 0U});
  by_key_[file.key()] = inode;
  writer_.add_inode(attributes);
  if (has_user_xattr(file)) unseen_.add(Unseen::kXattr, folder_.shown(file.path()));
  if (depth > kTracedDepthMax) writer_.fail_unless(folders_too_deep());
  if (unsynced_outside_.erase(file.key()) > 0 && file.is_regular()) {
    const std::string call = writer_.call();
    writer_.set_call("write(outside the folder)");
    content_.compare(inode, file);
    writer_.set_call(call);
  }
  const uint64_t events = writer_.events();
  if (file.is_regular()) content_.compare(inode, file);
  if (file.is_folder()) {
    const LentPermission lent(file, S_IRUSR | S_IXUSR);
    for (const std::string& name : names_in(inode, file)) {
      match_name(inode, name, file.child(name), depth + 1);
    }
  }
  // It was filled where no sync could be seen. To assume none would raise false alarms.
  if (writer_.has_begun() && writer_.events() != events) {
    writer_.add_event({.effect = Effect::kSync, .inode = inode});
    ++assumed_syncs_;
  }
  settle(inode, file);
  return inode;
}

// A folder that leaves takes all below it along.
void TreeLog::drop_link(InodeId inode) {
  for (std::vector<InodeId> dropped = {inode}; !dropped.empty();) {
    const InodeId next = dropped.back();
    dropped.pop_back();
    if (next == kNoInode || --nodes_[next].links > 0) continue;
    for (const auto& [name, child] : nodes_[next].children) dropped.push_back(child);
    nodes_[next].children.clear();
  }
}

void TreeLog::set_name(InodeId folder, const std::string& name, InodeId inode) {
  const InodeId old = child_of(folder, name);
  if (inode == old) return;
  const Dentry entry{folder, writer_.text(name)};
  if (inode == kNoInode) {
    writer_.add_event({.effect = Effect::kUnlink, .inode = old, .from = entry});
    nodes_[folder].children.erase(name);
  } else {
    writer_.add_event({.effect = Effect::kLink, .inode = inode, .to = entry});
    nodes_[folder].children[name] = inode;
    ++nodes_[inode].links;
  }
  drop_link(old);
}

void TreeLog::match_name(InodeId folder, const std::string& name, const HeldFile& real, int depth) {
  if (!can_record(real)) return set_name(folder, name, kNoInode);
  const InodeId known = find(real);
  // A folder has only one name, and a link with another target is a new one with an old number.
  const bool is_new = known == kNoInode || (real.is_folder() && known != child_of(folder, name)) ||
                      real.link_target() != nodes_[known].attributes.link_target;
  set_name(folder, name, is_new ? adopt(real, depth) : known);
}

void TreeLog::update_name(const NamedFile& entry, InodeId linked) {
  const InodeId folder = find(entry.parent);
  if (folder == kNoInode) return;
  const HeldFile real = entry.parent.child(entry.name);
  if (linked != kNoInode && real.key() == nodes_[linked].key) {
    return set_name(folder, entry.name, linked);
  }
  const uint64_t assumed = assumed_syncs_;
  match_name(folder, entry.name, real, 0);
  if (assumed_syncs_ != assumed) unseen_.add(Unseen::kMovedIn, folder_.shown(entry.path));
}

void TreeLog::rename(const NamedFile& from, const NamedFile& to, bool exchange) {
  if (from.parent.child(from.name).key() == from.file.key()) return;
  const InodeId source = find(from.parent);
  const InodeId target = find(to.parent);
  const InodeId moved = child_of(source, from.name);
  const InodeId other = child_of(target, to.name);
  if (moved == kNoInode || target == kNoInode || (exchange && other == kNoInode)) {
    update_name(to);
    update_name(from);
    return;
  }
  writer_.add_event({.effect = Effect::kRename,
                     .inode = moved,
                     .exchanged = exchange ? other : kNoInode,
                     .from = {source, writer_.text(from.name)},
                     .to = {target, writer_.text(to.name)}});
  nodes_[target].children[to.name] = moved;
  if (exchange) {
    nodes_[source].children[from.name] = other;
  } else {
    nodes_[source].children.erase(from.name);
    drop_link(other);
  }
}

void TreeLog::settle(InodeId inode, const HeldFile& file) {
  Node& node = nodes_[inode];
  const struct stat info = file.current_info();
  node.stamp = stamp_of(info);
  const Inode now{info.st_mode, info.st_uid, info.st_gid, node.attributes.link_target};
  if (now == std::exchange(node.attributes, now)) return;
  writer_.add_event({.effect = Effect::kAttributes,
                     .inode = inode,
                     .offset = now.mode,
                     .length = now.uid,
                     .position = now.gid});
}

template <typename Record>
void TreeLog::as_unseen(const std::string& path, Record record) {
  const std::string shown = folder_.shown(path);
  const uint64_t events = writer_.events();
  writer_.set_call(fmt::format("{}({})", kUnseenCall, shown));
  record();
  if (writer_.events() != events) unseen_.add(Unseen::kChangedFile, shown);
}

void TreeLog::catch_up(InodeId inode, const HeldFile& file) {
  const Node& node = nodes_[inode];
  if (node.links == 0 || node.changes_between_calls || node.stamp == stamp_of(file.info)) return;
  if (file.is_folder()) catch_up_names(inode, file, 0, false);
  as_unseen(file.path(), [&] {
    if (file.is_regular()) content_.compare(inode, file);
    settle(inode, file);
  });
}

void TreeLog::catch_up_names(InodeId folder, const HeldFile& real, int depth, bool recursive) {
  if (depth > kTracedDepthMax) writer_.fail_unless(folders_too_deep());
  const LentPermission lent(real, S_IRUSR | S_IXUSR);
  const std::string prefix = real.path() + "/";
  for (const std::string& name : names_in(folder, real)) {
    const HeldFile file = real.child(name);
    as_unseen(prefix + name, [&] { match_name(folder, name, file, depth + 1); });
    const InodeId child = child_of(folder, name);
    if (!recursive || child == kNoInode) continue;
    catch_up(child, file);
    if (file.is_folder()) catch_up_names(child, file, depth + 1, true);
  }
}

void TreeLog::catch_up_all() {
  const HeldFile root = hold_path(folder_.path);
  Node& node = nodes_[kRootInode];
  // A workload may remove the folder and make it again.
  if (const auto old = by_key_.find(node.key); old != by_key_.end() && old->second == kRootInode) {
    by_key_.erase(old);
  }
  if (!root.is_folder() || root.path() != folder_.path) {
    for (const auto& [name, inode] : std::map(node.children)) set_name(kRootInode, name, kNoInode);
    return;
  }
  node.key = root.key();
  by_key_[node.key] = kRootInode;
  settle(kRootInode, root);
  catch_up_names(kRootInode, root, 0, true);
}

void TreeLog::expect_no_changes() {
  for (Node& node : nodes_) {
    if (std::exchange(node.changes_between_calls, false)) node.stamp = {};
  }
}

}  // namespace strata::crash_test
