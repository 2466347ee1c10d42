// Looks for the users of a disk: kernel claims, loop devices, swap, locks and open descriptors.
#include "blockdev/device/guard/in_use.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <functional>

#include "blockdev/device/file/byte_lock.h"
#include "blockdev/device/file/writer_lock.h"
#include "blockdev/device/guard/disk_stack.h"
#include "blockdev/device/guard/mount_table.h"
#include "common/base/parse.h"
#include "common/base/unique_fd.h"
#include "common/base/wait_until.h"

namespace strata::guard {
namespace {

// QEMU holds a shared lock on byte 100 + N for each permission N that it uses, and on byte 200 + N
// for each that it grants nobody else.
constexpr off_t kUses = 100;
constexpr off_t kForbids = 200;
constexpr off_t kReading = 0;
constexpr off_t kWriting = 1;
constexpr off_t kResizing = 3;

// Another check, or a server that is closing the device, claims it for a moment.
constexpr std::chrono::seconds kBriefClaimTime{1};
// A file that was not written for so long is at rest, even if a program still has it open.
constexpr std::chrono::seconds kRestTime{2};
constexpr const char* kLockHolder = "another volume or program";

// Both treat a filesystem without lock support as unlocked.
bool share_byte(int fd, off_t offset) {
  struct flock lock = device::byte_lock(F_RDLCK, offset);
  return fcntl(fd, F_OFD_SETLK, &lock) == 0 || (errno != EAGAIN && errno != EACCES);
}

bool others_hold_byte(int fd, off_t offset) {
  struct flock lock = device::byte_lock(F_WRLCK, offset);
  return fcntl(fd, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

bool has_conflicting_lock(int fd, Use use) {
  return others_hold_byte(fd, kUses + kWriting) ||
         (use == Use::kWrite && others_hold_byte(fd, kForbids + kWriting));
}

bool is_flock_refused(int fd, int kind) {
  return flock(fd, kind | LOCK_NB) != 0 && errno == EWOULDBLOCK;
}

// Invalid also if the path is another disk's.
UniqueFd open_to_look(const Disk& disk, int flags = 0) {
  errno = ENOENT;
  if (!disk.is_at(disk.path)) return {};
  return UniqueFd(open(disk.path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC | flags));
}

enum class KernelClaim : uint8_t { kNone, kHeld, kUnknown };

// Without O_CREAT, O_EXCL claims a block device as mount does (open(2)).
KernelClaim kernel_claim(const Disk& disk) {
  if (open_to_look(disk, O_EXCL).valid()) return KernelClaim::kNone;
  return errno == EBUSY ? KernelClaim::kHeld : KernelClaim::kUnknown;
}

// The functions below return who uses a disk, to follow "in use by"; empty: nobody.

// Nullopt if this mount namespace shows no user of exactly this device.
std::optional<std::string> visible_claimant(const Disk& disk, Use use) {
  for (const Mount& one : mounts()) {
    if (!one.is_on(disk.number)) continue;
    if (one.read_only && use == Use::kCopy) return "";
    return "the filesystem that is mounted on " + one.point;
  }
  const std::vector<Disk> holders = disk.holders();
  if (holders.empty()) return std::nullopt;
  return holders.front().path + " (LVM, device mapper or RAID)";
}

// Of a device whose exclusive open fails.
std::string claimant(const Disk& disk, Use use) {
  constexpr const char* kUnseen = "a mount in a container, a volume or another program";
  if (auto user = visible_claimant(disk, use)) return *user;
  bool explained = false;
  bool unseen = false;
  for (const Disk& partition : disk.partitions()) {
    const std::optional<std::string> user = visible_claimant(partition, use);
    if (user && !user->empty()) return *user;
    explained = explained || user.has_value();
    unseen = unseen || (!user && kernel_claim(partition) != KernelClaim::kNone);
  }
  return explained && !unseen ? "" : kUnseen;
}

bool is_read_only(const Disk& disk) {
  return disk.attribute("ro") == "1";
}

std::string kernel_user(const DiskStack& stack, Use use) {
  for (size_t i = 0; i < stack.layers.size(); ++i) {
    const Disk& layer = stack.layers[i];
    // The claim of a partition covers its disk, whose other partitions may be in use.
    if (!layer.is_device() || (i > 0 && stack.layers[i - 1].is_partition())) continue;
    if (use != Use::kWrite && is_read_only(layer)) continue;
    std::string user;
    const auto is_free = [&] {
      user = kernel_claim(layer) == KernelClaim::kHeld ? claimant(layer, use) : "";
      return user.empty();
    };
    if (!wait_until(is_free, kBriefClaimTime)) return user;
  }
  return {};
}

bool shares_bytes(const DiskStack& stack, const std::optional<Disk>& other) {
  return other && stack.overlaps(DiskStack::of(*other));
}

std::string swap_user(const DiskStack& stack) {
  std::ifstream in("/proc/swaps");
  for (std::string line; std::getline(in, line);) {
    const std::string path = unescaped(line.substr(0, line.find_first_of(" \t")));
    if (path.starts_with('/') && shares_bytes(stack, Disk::at(path))) return "the swap on " + path;
  }
  return {};
}

std::string lock_user(const DiskStack& stack, Use use) {
  for (const Disk& layer : stack.layers) {
    const bool is_top = &layer == &stack.layers.front();
    if ((!is_top || use == Use::kCopy) && layer.is_at(layer.path) &&
        device::has_writer_lock(layer.path)) {
      return "a volume of a server";
    }
    // A lock is on one node of a device, and others use the kernel's name for it.
    for (const Disk& node : {layer, layer.is_device() ? Disk::of_device(layer.number) : layer}) {
      const UniqueFd fd = open_to_look(node);
      if (fd.valid() && has_conflicting_lock(fd.get(), use)) return kLockHolder;
    }
  }
  return {};
}

std::vector<std::filesystem::path> entries_of_proc(const std::filesystem::path& folder) {
  std::vector<std::filesystem::path> found;
  std::error_code gone;
  for (std::filesystem::directory_iterator entry(folder, gone), end; !gone && entry != end;
       entry.increment(gone)) {
    if (parse_u64(entry->path().filename().string())) found.push_back(entry->path());
  }
  return found;
}

// Another process that has a disk of which `matches` is true open for writing.
std::string process_writing(const std::function<bool(const Disk&)>& matches) {
  const std::string own = std::to_string(getpid());
  for (const std::filesystem::path& process : entries_of_proc("/proc")) {
    if (process.filename() == own) continue;
    for (const std::filesystem::path& link : entries_of_proc(process / "fd")) {
      struct stat mode{};  // the link's permissions are those of the descriptor
      if (lstat(link.c_str(), &mode) != 0 || (mode.st_mode & S_IWUSR) == 0) continue;
      const std::optional<Disk> opened = Disk::at(link);
      if (!opened || !matches(*opened)) continue;
      std::string program;
      std::getline(std::ifstream(process / "comm"), program);
      return fmt::format("process {} ({})", process.filename().string(), program);
    }
  }
  return {};
}

// A process that has a block device with some of these bytes open for writing.
std::string device_writer(const DiskStack& stack) {
  return process_writing(
      [&](const Disk& one) { return one.is_device() && shares_bytes(stack, one); });
}

bool was_written(int fd, const struct stat& before) {
  struct stat now{};
  return fstat(fd, &now) == 0 &&
         (now.st_size != before.st_size || now.st_mtim.tv_sec != before.st_mtim.tv_sec ||
          now.st_mtim.tv_nsec != before.st_mtim.tv_nsec);
}

// A process that is writing to the file without a lock. That it has the file open is not enough:
// many a program hands over a temporary file without closing it, as the server does an upload.
std::string file_writer(const Disk& file) {
  const UniqueFd fd = open_to_look(file);
  struct stat before{};
  if (fstat(fd.get(), &before) != 0 || before.st_nlink == 0) return {};
  const auto is_at_rest = [&] { return before.st_mtime <= time(nullptr) - kRestTime.count(); };
  if (is_at_rest()) return {};
  std::string writer = process_writing([&](const Disk& one) { return one.is(file); });
  if (writer.empty()) return {};
  wait_until([&] { return was_written(fd.get(), before) || is_at_rest(); }, kRestTime);
  return was_written(fd.get(), before) ? writer : "";
}

bool may_be_written(const DiskStack& loop) {
  const Disk& top = loop.layers.front();
  const KernelClaim claim = kernel_claim(top);
  // A user who may not open the device goes by its mounts and holders.
  const auto is_claimed = [](const Disk& disk) {
    return !visible_claimant(disk, Use::kCopy).value_or("").empty();
  };
  return (claim == KernelClaim::kUnknown &&
          (is_claimed(top) || std::ranges::any_of(top.partitions(), is_claimed))) ||
         (claim == KernelClaim::kHeld && !claimant(top, Use::kCopy).empty()) ||
         !device_writer(loop).empty();
}

// Loop devices neither lock nor claim what is behind them.
std::string loop_user(const DiskStack& stack, Use use) {
  for (const Disk& loop : loop_devices()) {
    if (stack.has(loop) || (use != Use::kWrite && is_read_only(loop))) continue;
    const DiskStack other = DiskStack::of(loop);
    if (!stack.overlaps(other)) continue;
    if (use != Use::kCopy || may_be_written(other)) return "the loop device " + loop.path;
  }
  return {};
}

Error in_use_by(const std::string& name, const std::string& user) {
  return Error(Code::kConflict, fmt::format("{} is in use by {}", name, user));
}

}  // namespace

Status check_not_in_use(const std::string& path, const std::string& name, Use use) {
  const std::optional<Disk> disk = Disk::at(path);
  if (!disk) {
    if (::access(path.c_str(), F_OK) != 0) return errno_error(errno, "looking for " + name);
    return Error(Code::kInvalidArgument, name + " is neither a file nor a block device");
  }
  const DiskStack stack = DiskStack::of(*disk);
  std::string user = swap_user(stack);
  if (user.empty()) user = kernel_user(stack, use);
  if (user.empty()) user = loop_user(stack, use);
  if (user.empty()) user = lock_user(stack, use);
  if (user.empty()) user = disk->is_device() ? device_writer(stack) : file_writer(*disk);
  return user.empty() ? Status() : in_use_by(name, user);
}

Status check_not_mounted(const std::string& path, Use use) {
  const std::optional<Disk> disk = Disk::at(path);
  if (!disk) return {};  // whoever opens it says why
  const DiskStack stack = DiskStack::of(*disk);
  std::string user = swap_user(stack);
  if (user.empty()) user = loop_user(stack, use);
  return user.empty() ? Status() : in_use_by(path, user);
}

Status check_not_written(int fd, const std::string& name, const struct stat& before) {
  if (!S_ISREG(before.st_mode) || !was_written(fd, before)) return {};
  return in_use_by(name, "a program that has just written to it");
}

Status lock_disk(int fd, const std::string& name, Use use) {
  struct stat info{};
  if (fstat(fd, &info) != 0) return errno_error(errno, "examining " + name);
  const bool writes = use == Use::kWrite;
  // On a block device, flock is how udev and its tools take turns.
  bool locked = S_ISBLK(info.st_mode) || !is_flock_refused(fd, writes ? LOCK_EX : LOCK_SH);
  // Lock first and check second, so that two concurrent callers cannot both succeed.
  for (const off_t offset : {kUses + kReading, kForbids + kWriting, kForbids + kResizing}) {
    locked = locked && share_byte(fd, offset);
  }
  locked = locked && (!writes || share_byte(fd, kUses + kWriting));
  return locked && !has_conflicting_lock(fd, use) ? Status() : in_use_by(name, kLockHolder);
}

bool is_locked(const std::string& path) {
  const UniqueFd fd(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  return fd.valid() &&
         (has_conflicting_lock(fd.get(), Use::kWrite) || is_flock_refused(fd.get(), LOCK_EX));
}

}  // namespace strata::guard
