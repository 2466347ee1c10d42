// PlacedTree: the system calls that make, move and change inodes, and the record of them.
#include "blockdev/crash_test/folder/placed_tree.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>

#include "blockdev/crash_test/folder/file_patch.h"
#include "blockdev/crash_test/folder/remove_tree.h"
#include "common/base/bytes.h"
#include "common/base/escape.h"

namespace strata::crash_test {
namespace {

constexpr uint64_t kPinnedBytesMin = kMiB;
constexpr size_t kPinnedFilesMax = 256;

// result: of a system call on `name`.
Status check_call_on(const std::string& name, std::string_view doing, int result) {
  if (result >= 0) return {};
  const int error = errno;
  return errno_error(error, fmt::format("{} {}", doing, escape_text(name)));
}

}  // namespace

PlacedTree::PlacedTree(const CallLog& log, std::string root, std::string attic)
    : log_(log), root_(std::move(root)), attic_(std::move(attic)) {
  for (size_t index = 0; index < log.texts.size(); ++index) {
    text_indexes_.emplace(log.texts[index], static_cast<uint32_t>(index));
  }
}

PlacedTree::~PlacedTree() {
  (void)remove_entry_tree(AT_FDCWD, root_);
  (void)remove_entry_tree(AT_FDCWD, attic_);
}

Status PlacedTree::reset() {
  placed_.clear();
  by_number_.clear();
  entries_.clear();
  unsettled_.clear();
  pinned_.clear();
  TRY(remove_entry_tree(AT_FDCWD, root_));
  TRY(remove_entry_tree(AT_FDCWD, attic_));
  TRY(check_call_on(attic_, "making", mkdir(attic_.c_str(), S_IRWXU)));
  return create(kRootInode, {UniqueFd(), root_});
}

InodeId PlacedTree::inode_at(const Dentry& entry) const {
  const auto found = entries_.find(entry);
  return found == entries_.end() ? kNoInode : found->second;
}

InodeId PlacedTree::inode_numbered(ino_t number) const {
  const auto found = by_number_.find(number);
  return found == by_number_.end() ? kNoInode : found->second;
}

bool PlacedTree::is_visible(InodeId inode) const {
  const auto is_below_root = [this](const Dentry& entry) {
    return ancestry(entry.folder).back() == kRootInode;
  };
  return inode == kRootInode || (has(inode) && std::ranges::any_of(names_of(inode), is_below_root));
}

std::string PlacedTree::attic_path(InodeId inode) const {
  return fmt::format("{}/{}", attic_, inode);
}

std::vector<InodeId> PlacedTree::ancestry(InodeId inode) const {
  std::vector<InodeId> out = {inode};
  while (!names_of(out.back()).empty()) out.push_back(names_of(out.back()).begin()->folder);
  return out;
}

Result<PlacedTree::Spot> PlacedTree::spot_of(InodeId inode) {
  const std::vector<InodeId> chain = ancestry(inode);
  if (chain.size() > kFolderDepthMax) {
    return Error(Code::kTooLarge, fmt::format("folders are over {} levels deep", kFolderDepthMax));
  }
  Spot spot{UniqueFd(), chain.back() == kRootInode ? root_ : attic_path(chain.back())};
  for (size_t above = chain.size() - 1; above > 0; --above) {
    TRY_ASSIGN(spot.folder, open_inode(chain[above], spot, O_PATH | O_DIRECTORY));
    spot.name = log_.texts[names_of(chain[above - 1]).begin()->name];
  }
  return spot;
}

Result<PlacedTree::Spot> PlacedTree::spot_in(InodeId folder, const std::string& name) {
  TRY_ASSIGN(const Spot spot, spot_of(folder));
  TRY_ASSIGN(UniqueFd opened, open_inode(folder, spot, O_PATH | O_DIRECTORY));
  return Spot{std::move(opened), name};
}

Result<struct stat> PlacedTree::verify(InodeId inode, const Spot& spot) const {
  struct stat info{};
  TRY(check_call_on(spot.name, "finding",
                    fstatat(spot.folder.get(), spot.name.c_str(), &info, AT_SYMLINK_NOFOLLOW)));
  const Placed& placed = placed_.at(inode);
  if (info.st_ino != placed.number ||
      (info.st_mode & S_IFMT) != (log_.inodes[inode].mode & S_IFMT) ||
      (!S_ISDIR(info.st_mode) && info.st_nlink > std::max<size_t>(1, placed.names.size()))) {
    return Error(Code::kConflict, escape_text(spot.name) + " was changed by another process");
  }
  return info;
}

Status PlacedTree::unlock(InodeId inode, const Spot& spot) {
  TRY_ASSIGN(const struct stat info, verify(inode, spot));
  const mode_t needed = S_ISDIR(info.st_mode) ? S_IRWXU : S_IRUSR | S_IWUSR;
  if (S_ISLNK(info.st_mode) || (info.st_mode & needed) == needed) return {};
  unsettle(inode);
  return check_call_on(spot.name, "changing the mode of",
                       fchmodat(spot.folder.get(), spot.name.c_str(), needed, 0));
}

Result<UniqueFd> PlacedTree::open_inode(InodeId inode, const Spot& spot, int flags) {
  TRY(unlock(inode, spot));
  UniqueFd opened(openat(spot.folder.get(), spot.name.c_str(), flags | O_NOFOLLOW | O_CLOEXEC));
  TRY(check_call_on(spot.name, "opening", opened.get()));
  return opened;
}

Status PlacedTree::create(InodeId inode, const Spot& spot) {
  const Inode& kind = log_.inodes[inode];
  const int folder = spot.folder.get();
  const char* const name = spot.name.c_str();
  const auto make = [&] {
    if (S_ISDIR(kind.mode)) return mkdirat(folder, name, S_IRWXU);
    if (S_ISLNK(kind.mode)) return symlinkat(kind.link_target.c_str(), folder, name);
    return mknodat(folder, name, (kind.mode & (S_IFMT | ACCESSPERMS)) | S_IRUSR | S_IWUSR, 0);
  };
  TRY(check_call_on(spot.name, "making", make()));
  struct stat info{};
  TRY(check_call_on(spot.name, "finding", fstatat(folder, name, &info, AT_SYMLINK_NOFOLLOW)));
  placed_[inode].number = info.st_ino;
  by_number_[info.st_ino] = inode;
  unsettle(inode);
  return {};
}

Status PlacedTree::add_name(const Dentry& entry, InodeId inode) {
  TRY_ASSIGN(const Spot to, spot_in(entry.folder, log_.texts[entry.name]));
  if (has(inode)) {
    TRY_ASSIGN(const Spot from, spot_of(inode));
    TRY(unlock(inode, from));
    const char* const source = from.name.c_str();
    TRY(check_call_on(
        to.name, "making",
        names_of(inode).empty()
            ? renameat(from.folder.get(), source, to.folder.get(), to.name.c_str())
            : linkat(from.folder.get(), source, to.folder.get(), to.name.c_str(), 0)));
  } else {
    TRY(create(inode, to));
  }
  placed_.at(inode).names.insert(entry);
  entries_[entry] = inode;
  return {};
}

Status PlacedTree::take_name(const Dentry& entry) {
  const InodeId inode = entries_.at(entry);
  TRY_ASSIGN(const Spot from, spot_in(entry.folder, log_.texts[entry.name]));
  TRY(unlock(inode, from));  // a folder moves only if its ".." may be written
  const std::string parked = attic_path(inode);
  TRY(check_call_on(from.name, "removing",
                    names_of(inode).size() > 1 ? unlinkat(from.folder.get(), from.name.c_str(), 0)
                                               : renameat(from.folder.get(), from.name.c_str(),
                                                          AT_FDCWD, parked.c_str())));
  placed_.at(inode).names.erase(entry);
  entries_.erase(entry);
  return {};
}

Status PlacedTree::write(InodeId file, const FileContent& wanted, int recording) {
  TRY_ASSIGN(const Spot spot, spot_of(file));
  TRY_ASSIGN(const UniqueFd opened, open_inode(file, spot, O_RDWR));
  TRY(patch_file(opened.get(), content_of(file), wanted, recording));
  content_of(file) = wanted;
  if (wanted.size >= kPinnedBytesMin && pinned_.size() < kPinnedFilesMax) {
    // Not `opened`: a file that is open for writing cannot be executed.
    TRY_ASSIGN(pinned_[file], open_inode(file, spot, O_PATH));
  }
  return {};
}

void PlacedTree::forget_names(const Dentry& top, std::set<InodeId>& nameless) {
  for (std::vector<Dentry> left = {top}; !left.empty();) {
    const auto entry = entries_.extract(left.back());
    left.pop_back();
    const InodeId inode = entry.mapped();
    placed_.at(inode).names.erase(entry.key());
    if (names_of(inode).empty()) nameless.insert(inode);
    for (auto inner = entries_.lower_bound({inode, 0});
         inner != entries_.end() && inner->first.folder == inode; ++inner) {
      left.push_back(inner->first);
    }
  }
}

Result<std::set<Dentry>> PlacedTree::evict(const std::map<InodeId, std::set<std::string>>& names) {
  std::set<Dentry> evicted;
  std::set<InodeId> nameless;
  for (const auto& [folder, changed] : names) {
    for (const std::string& name : changed) {
      const auto text = text_indexes_.find(name);
      if (text == text_indexes_.end() || !entries_.contains({folder, text->second})) continue;
      evicted.insert({folder, text->second});
      forget_names({folder, text->second}, nameless);
    }
  }
  const RescueEntry rescue_big_file = [&](int folder, const std::string& name) {
    struct stat info{};
    if (fstatat(folder, name.c_str(), &info, AT_SYMLINK_NOFOLLOW) != 0) return false;
    const InodeId file = inode_numbered(info.st_ino);
    return pinned_.contains(file) && nameless.contains(file) &&
           renameat(folder, name.c_str(), AT_FDCWD, attic_path(file).c_str()) == 0 &&
           nameless.erase(file) > 0;
  };
  // No name above a folder that is still visible has changed, so it is where the record says.
  for (const auto& [folder, changed] : names) {
    if (!is_visible(folder)) continue;
    for (const std::string& name : changed) {
      TRY_ASSIGN(const Spot spot, spot_in(folder, name));
      TRY(remove_entry_tree(spot.folder.get(), name, rescue_big_file));
    }
  }
  for (const InodeId inode : nameless) {
    by_number_.erase(placed_.at(inode).number);
    placed_.erase(inode);
    pinned_.erase(inode);
  }
  return evicted;
}

Status PlacedTree::set_attributes(InodeId inode, const Inode& wanted) {
  TRY_ASSIGN(const Spot spot, spot_of(inode));
  TRY_ASSIGN(const struct stat info, verify(inode, spot));
  const char* const name = spot.name.c_str();
  if (info.st_uid != wanted.uid || info.st_gid != wanted.gid) {
    const int changed =
        fchownat(spot.folder.get(), name, wanted.uid, wanted.gid, AT_SYMLINK_NOFOLLOW);
    // Whoever replays another user's recording, and may not give files away, owns them all.
    if (changed != 0 && errno != EPERM && errno != EINVAL) {
      return check_call_on(spot.name, "changing the owner of", changed);
    }
  }
  if (S_ISLNK(info.st_mode) || ((info.st_mode ^ wanted.mode) & ALLPERMS) == 0) return {};
  return check_call_on(spot.name, "changing the mode of",
                       fchmodat(spot.folder.get(), name, wanted.mode & ALLPERMS, 0));
}

// The deepest come first, because reaching an inode unlocks the folders above it.
Status PlacedTree::settle(const std::function<const Inode&(InodeId)>& wanted) {
  std::set<std::pair<size_t, InodeId>, std::greater<>> by_depth;
  while (true) {
    for (const InodeId inode : std::exchange(unsettled_, {})) {
      if (has(inode)) by_depth.emplace(ancestry(inode).size(), inode);
    }
    if (by_depth.empty()) return {};
    const InodeId deepest = by_depth.extract(by_depth.begin()).value().second;
    TRY(set_attributes(deepest, wanted(deepest)));
  }
}

}  // namespace strata::crash_test
