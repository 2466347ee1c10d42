// PlacedTree: the system calls that make, move and change inodes, and the record of them.
#include "blockdev/crash_test/folder/placed_tree.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/sysmacros.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <ctime>

#include "blockdev/crash_test/folder/file_patch.h"
#include "blockdev/crash_test/folder/remove_tree.h"
#include "common/base/bytes.h"
#include "common/base/escape.h"
#include "common/runtime/harness/worker.h"

namespace strata::crash_test {
namespace {

constexpr uint64_t kPinnedBytesMin = kMiB;
constexpr size_t kPinnedFilesMax = 256;
constexpr time_t kPlacedAgeSeconds = 2;
constexpr uint64_t kStatxMountRoot = 0x2000;  // STATX_ATTR_MOUNT_ROOT, since Linux 5.8

// result: of a system call on `name`.
Status check_call_on(const std::string& name, std::string_view doing, int result) {
  if (result >= 0) return {};
  const int error = errno;
  return errno_error(error, fmt::format("{} {}", doing, escape_text(name)));
}

// SELinux labels a new file too.
bool may_have_xattrs(int folder, const std::string& name) {
  const std::string path =
      folder == AT_FDCWD ? name : fmt::format("/proc/self/fd/{}/{}", folder, name);
  constexpr auto kLabel = std::to_array("security.selinux");
  std::array<char, kLabel.size()> names{};
  const ssize_t length = llistxattr(path.c_str(), names.data(), names.size());
  return length < 0 ? errno != ENOTSUP : length > 0 && names != kLabel;
}

}  // namespace

PlacedTree::PlacedTree(const CallLog& log, std::string root, std::string attic)
    : log_(log),
      root_(std::move(root)),
      attic_(std::move(attic)),
      file_time_(std::time(nullptr) - kPlacedAgeSeconds) {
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

// A mount or a second name may lead out of the tree, and the log has no flags or extended
// attributes.
bool PlacedTree::adopt(InodeId inode, int folder, const std::string& name) {
  struct statx info{};
  if (inode == kNoInode || has(inode) ||
      statx(folder, name.c_str(), AT_SYMLINK_NOFOLLOW, STATX_BASIC_STATS, &info) != 0) {
    return false;
  }
  const mode_t kind = log_.inodes[inode].mode;
  const bool fits = S_ISDIR(kind) ? S_ISDIR(info.stx_mode)
                                  : S_ISREG(kind) && S_ISREG(info.stx_mode) && info.stx_nlink == 1;
  const bool is_plain =
      (info.stx_attributes_mask & kStatxMountRoot) != 0 && info.stx_attributes == 0;
  if (!fits || !is_plain || may_have_xattrs(folder, name)) return false;
  note_inode(inode, makedev(info.stx_dev_major, info.stx_dev_minor), info.stx_ino);
  if (S_ISREG(kind)) {
    content_of(inode).size = info.stx_size;
    forget_bytes(content_of(inode), 0, info.stx_size);
  }
  return true;
}

Result<std::vector<InodeId>> PlacedTree::take_over(
    const std::function<InodeId(const Dentry&)>& wanted) {
  if (!adopt(kRootInode, AT_FDCWD, root_))
    return Error(Code::kNotFound, "no plain folder is there");
  TRY(check_call_on(attic_, "making", mkdir(attic_.c_str(), S_IRWXU)));
  std::vector<InodeId> kept = {kRootInode};
  for (size_t next = 0; next < kept.size(); ++next) {
    const InodeId folder = kept[next];
    if (!S_ISDIR(log_.inodes[folder].mode)) continue;
    TRY(harness::check_interrupt());
    TRY_ASSIGN(const Spot inside, spot_in(folder, "."));
    TRY_ASSIGN(const std::vector<std::string> names, names_in_open_folder(inside.folder.get()));
    for (const std::string& name : names) {
      const auto text = text_indexes_.find(name);
      const InodeId inode = text == text_indexes_.end() ? kNoInode : wanted({folder, text->second});
      if (adopt(inode, inside.folder.get(), name)) {
        note_name({folder, text->second}, inode);
        kept.push_back(inode);
      } else {
        TRY(remove_entry_tree(inside.folder.get(), name));
      }
    }
  }
  return kept;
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
  if (info.st_dev != placed.device || info.st_ino != placed.number ||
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
                       change_mode_at(spot.folder.get(), spot.name, needed));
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
  note_inode(inode, info.st_dev, info.st_ino);
  return {};
}

void PlacedTree::note_inode(InodeId inode, dev_t device, ino_t number) {
  placed_[inode].device = device;
  placed_[inode].number = number;
  by_number_[number] = inode;
  unsettle(inode);
}

void PlacedTree::note_name(const Dentry& entry, InodeId inode) {
  placed_.at(inode).names.insert(entry);
  entries_[entry] = inode;
  unsettle(entry.folder);
  unsettle(inode);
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
  note_name(entry, inode);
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
  unsettle(entry.folder);
  return {};
}

Status PlacedTree::write(InodeId file, const FileContent& wanted, int recording) {
  TRY_ASSIGN(const Spot spot, spot_of(file));
  TRY_ASSIGN(const UniqueFd opened, open_inode(file, spot, O_RDWR));
  TRY(patch_file(opened.get(), content_of(file), wanted, recording));
  content_of(file) = wanted;
  unsettle(file);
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
    unsettle(folder);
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

Status PlacedTree::set_attributes(InodeId inode, const Spot& spot, const Inode& wanted) {
  TRY_ASSIGN(const struct stat info, verify(inode, spot));
  const char* const name = spot.name.c_str();
  // The same in every state, and in the order of creation. Only an owner may set it.
  const timespec moment{file_time_, inode};
  (void)utimensat(spot.folder.get(), name, std::array{moment, moment}.data(), AT_SYMLINK_NOFOLLOW);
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
                       change_mode_at(spot.folder.get(), spot.name, wanted.mode & ALLPERMS));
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
    TRY_ASSIGN(const Spot spot, spot_of(deepest));
    TRY(set_attributes(deepest, spot, wanted(deepest)));
    placed_.at(deepest).settled = stamp_at(spot.folder.get(), spot.name);
  }
}

PlacedTree::Stamp PlacedTree::stamp_at(int folder, const std::string& name) {
  struct statx info{};
  if (statx(folder, name.c_str(), AT_SYMLINK_NOFOLLOW, STATX_BASIC_STATS, &info) != 0) return {};
  // What passes through a pipe changes its time, and leaves nothing behind.
  const auto changed = static_cast<uint64_t>(S_ISFIFO(info.stx_mode) ? 0 : info.stx_mtime.tv_sec);
  return {info.stx_ino,  info.stx_mode,       info.stx_uid, info.stx_gid,
          info.stx_size, info.stx_attributes, changed};
}

Result<bool> PlacedTree::is_undisturbed() {
  const auto differs = [this](InodeId inode, int folder, const std::string& name) {
    return !unsettled_.contains(inode) && stamp_at(folder, name) != placed_.at(inode).settled;
  };
  if (differs(kRootInode, AT_FDCWD, root_)) return false;
  InodeId folder = kNoInode;
  Spot inside;
  for (const auto& [entry, inode] : entries_) {
    if (std::exchange(folder, entry.folder) != entry.folder) {
      TRY_ASSIGN(inside, spot_in(folder, "."));
    }
    if (differs(inode, inside.folder.get(), log_.texts[entry.name])) return false;
  }
  return true;
}

}  // namespace strata::crash_test
