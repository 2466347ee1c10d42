// Reads /proc and /sys to find the partitions, holders, mounts and openers of a block device.
#include "blockdev/export/host/device_use.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <functional>
#include <optional>

#include "blockdev/device/guard/mount_table.h"
#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/base/unique_fd.h"
#include "common/base/wait_until.h"

namespace strata::host {
namespace {

namespace fs = std::filesystem;
using guard::is_below;
using guard::Mount;
using guard::mounts;
using guard::number_of_node;

constexpr const char* kBlockDevices = "/sys/class/block";
// Limit on the partitions and stacked devices examined for one device.
constexpr size_t kFamilyMax = 1024;
// losetup, blkid and LVM's scans open other programs' devices for a moment.
constexpr std::chrono::seconds kProbeTime{2};

std::string first_line(const fs::path& file) {
  std::ifstream in(file);
  std::string line;
  std::getline(in, line);
  return line;
}

// A device, one of its partitions, or an LVM, device mapper or RAID device stacked on them.
struct Member {
  std::string name;  // as in /sys/class/block
  dev_t number = 0;
  bool made_of_it = false;  // a stacked device, not a partition
};

std::vector<Member> family_of(const std::string& device) {
  std::error_code ignored;
  const fs::path node = fs::canonical(device, ignored);
  std::vector<Member> all;
  const std::function<void(const std::string&, bool)> add = [&](const std::string& name,
                                                                bool made) {
    const fs::path folder = fs::path(kBlockDevices) / name;
    const auto number = guard::device_number(first_line(folder / "dev"));
    const bool known = std::ranges::count(all, name, &Member::name) != 0;
    if (!number || known || all.size() == kFamilyMax) return;
    all.push_back({name, *number, made});
    std::error_code gone;
    for (const auto& holder : fs::directory_iterator(folder / "holders", gone)) {
      add(holder.path().filename(), true);
    }
    for (const auto& part : fs::directory_iterator(folder, gone)) {
      if (fs::exists(part.path() / "partition", gone)) add(part.path().filename(), made);
    }
  };
  if (!node.empty()) add(node.filename(), false);
  return all;
}

bool is_member(const std::vector<Member>& family, std::optional<dev_t> number) {
  return number && std::ranges::count(family, *number, &Member::number) != 0;
}

bool is_mount_of(const std::vector<Member>& family, const Mount& mount) {
  return std::ranges::any_of(family, [&](const Member& one) { return mount.is_on(one.number); });
}

std::vector<std::string> mounts_of(const std::vector<Member>& family) {
  std::vector<std::string> out;
  for (const Mount& one : mounts()) {
    if (is_mount_of(family, one)) out.push_back(one.point);
  }
  return out;
}

std::string link_target(const fs::path& link) {
  std::error_code gone;
  return fs::read_symlink(link, gone);
}

// udev briefly probes every device after it is closed.
bool is_udev(const std::string& process) {
  return process == "(udev-worker)" || process == "systemd-udevd" || process == "udevd";
}

// The processes of which `holds` is true for a file, folder or program that they have open. It
// gets the link to that in /proc.
std::vector<std::string> processes_with(const std::function<bool(const fs::path&)>& holds) {
  std::vector<std::string> out;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator("/proc", ignored)) {
    const std::string name = entry.path().filename();
    if (!parse_u64(name)) continue;
    bool found = false;
    for (const char* link : {"cwd", "root", "exe"}) {
      found = found || holds(entry.path() / link);
    }
    std::error_code gone;
    for (const auto& open : fs::directory_iterator(entry.path() / "fd", gone)) {
      found = found || holds(open.path());
    }
    const std::string program = first_line(entry.path() / "comm");
    if (!found || is_udev(program)) continue;
    out.push_back(fmt::format("{} ({})", name, program));
    if (out.size() == kHoldersMax) break;
  }
  return out;
}

Status check_not_swap(const std::vector<Member>& family) {
  std::ifstream in("/proc/swaps");
  for (std::string line; std::getline(in, line);) {
    const std::string path = guard::unescaped(line.substr(0, line.find_first_of(" \t")));
    if (!is_member(family, number_of_node(path))) continue;
    return Error(
        Code::kConflict,
        fmt::format("{0} is swap; end that first: swapoff {0}. The volume stays attached", path));
  }
  return {};
}

// LVM names a device GROUP-VOLUME, and doubles the hyphens within both.
std::string volume_group_of(std::string_view mapped) {
  std::string group;
  while (!mapped.empty() && (mapped.front() != '-' || mapped.starts_with("--"))) {
    group += mapped.front();
    mapped.remove_prefix(mapped.front() == '-' ? 2 : 1);
  }
  return group;
}

std::string closing_command(const Member& stacked) {
  const fs::path folder = fs::path(kBlockDevices) / stacked.name / "dm";
  const std::string mapped = first_line(folder / "name");
  const std::string uuid = first_line(folder / "uuid");
  if (mapped.empty()) return "mdadm --stop /dev/" + stacked.name;
  if (uuid.starts_with("LVM-")) return "vgchange -an " + shell_word(volume_group_of(mapped));
  return (uuid.starts_with("CRYPT-") ? "cryptsetup close " : "dmsetup remove ") +
         shell_word(mapped);
}

Status check_no_kernel_use(const std::string& device, const std::vector<Member>& family) {
  const std::string closing = fmt::format("{}", fmt::join(closing_commands(device), " && sudo "));
  const auto points = mounts_of(family);
  if (!points.empty()) {
    return Error(Code::kConflict,
                 fmt::format("{} is mounted on {}; unmount it first{}", device, joined(points),
                             closing.empty() ? "" : ", and then run `sudo " + closing + "`"));
  }
  TRY(check_not_swap(family));
  const auto stacked = std::ranges::find(family, true, &Member::made_of_it);
  if (stacked == family.end()) return {};
  const std::string mapped = first_line(fs::path(kBlockDevices) / stacked->name / "dm" / "name");
  return Error(
      Code::kConflict,
      fmt::format("/dev/{} is made of it; close that first: `sudo {}`. The volume stays attached",
                  mapped.empty() ? stacked->name : "mapper/" + mapped, closing));
}

Status check_not_open(const std::string& device, const std::vector<Member>& family, bool claim) {
  const auto holders = processes_with([&](const fs::path& link) {
    const std::string open = link_target(link);
    return open.starts_with("/dev/") && is_member(family, number_of_node(open));
  });
  if (!holders.empty()) {
    return Error(Code::kConflict, fmt::format("{} is open in {}; the volume stays attached", device,
                                              joined(holders)));
  }
  if (!claim) return {};
  const UniqueFd own(open(device.c_str(), O_RDONLY | O_EXCL | O_CLOEXEC));
  if (own.valid() || errno != EBUSY) return {};
  return Error(
      Code::kConflict,
      fmt::format("{} is in use, but not by anything that is seen from here, as a mount in "
                  "a container; the volume stays attached",
                  device));
}

}  // namespace

std::vector<std::string> loops_over(const std::string& file) {
  std::vector<std::string> out;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator("/sys/block", ignored)) {
    const std::string name = entry.path().filename();
    if (!name.starts_with("loop")) continue;
    if (first_line(entry.path() / "loop" / "backing_file") == file) out.push_back("/dev/" + name);
  }
  return out;
}

bool is_mounted(const std::string& point) {
  return std::ranges::any_of(mounts(), [&](const Mount& one) { return one.point == point; });
}

bool is_readable(const std::string& device) {
  const UniqueFd fd(open(device.c_str(), O_RDONLY | O_CLOEXEC | O_DIRECT));
  if (!fd.valid()) return false;
  alignas(4096) std::array<std::byte, 4096> block;
  return pread(fd.get(), block.data(), block.size(), 0) == static_cast<ssize_t>(block.size());
}

std::vector<std::string> partitions_of(const std::string& device) {
  std::vector<std::string> out;
  std::error_code ignored;
  const fs::path node = fs::canonical(device, ignored);
  if (node.empty()) return out;
  for (const auto& part :
       fs::directory_iterator(fs::path(kBlockDevices) / node.filename(), ignored)) {
    std::error_code gone;
    if (!fs::exists(part.path() / "partition", gone)) continue;
    out.push_back("/dev/" + part.path().filename().string());
  }
  std::ranges::sort(out);
  return out;
}

MountTest is_mount_on(const std::string& device) {
  return [family = family_of(device)](const Mount& mount) { return is_mount_of(family, mount); };
}

std::vector<std::string> mounts_of(const std::string& device) {
  return mounts_of(family_of(device));
}

std::vector<std::string> holders_of(const std::string& folder) {
  return processes_with([&](const fs::path& link) { return is_below(link_target(link), folder); });
}

std::vector<std::string> filesystem_users_of(const std::string& device) {
  const std::vector<Member> family = family_of(device);
  std::vector<std::string> points = mounts_of(family);
  const MountTest is_own = is_mount_on(device);
  std::erase_if(points, [&](const std::string& point) { return !leads_to(point, is_own); });
  return processes_with([&](const fs::path& link) {
    // By path, since an XFS that is shut down fails every stat; and by number, since an unmounted
    // filesystem has no path.
    const std::string open = link_target(link);
    if (std::ranges::any_of(points,
                            [&](const std::string& point) { return is_below(open, point); })) {
      return true;
    }
    struct statx info{};
    return statx(AT_FDCWD, link.c_str(), AT_STATX_DONT_SYNC, 0, &info) == 0 &&
           is_member(family, makedev(info.stx_dev_major, info.stx_dev_minor));
  });
}

std::vector<std::string> closing_commands(const std::string& device) {
  std::vector<std::string> out;
  // Lower devices come first in a family, and are closed last.
  for (const Member& one : family_of(device)) {
    std::error_code gone;
    if (!one.made_of_it || fs::exists(fs::path(kBlockDevices) / one.name / "partition", gone))
      continue;
    std::string command = closing_command(one);
    if (!is_one_of(command, out)) out.insert(out.begin(), std::move(command));
  }
  return out;
}

Status check_unused(const std::string& device, bool claim) {
  const std::vector<Member> family = family_of(device);
  TRY(check_no_kernel_use(device, family));
  Status closed;
  const auto is_closed = [&] {
    closed = check_not_open(device, family, claim);
    return closed.ok();
  };
  wait_until(is_closed, claim ? kProbeTime : std::chrono::seconds(0));
  if (!closed.ok()) TRY(check_no_kernel_use(device, family_of(device)));  // mounted meanwhile
  return closed;
}

std::string joined(const std::vector<std::string>& words) {
  return fmt::format("{}", fmt::join(words, ", "));
}

}  // namespace strata::host
