// Probing with blkid, sector size detection, and mount options by filesystem type.
#include "blockdev/export/host/device_content.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <vector>

#include "blockdev/device/image/image_type.h"
#include "blockdev/device/image/partition_table.h"
#include "blockdev/export/host/command.h"
#include "blockdev/export/host/device_use.h"
#include "blockdev/export/host/local_image.h"
#include "blockdev/export/host/partition_node.h"
#include "common/base/bytes.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/base/unique_fd.h"
#include "common/base/user_input.h"

namespace strata::host {
namespace {

// The mount options that a filesystem needs if its UUID is already mounted, and if its journal
// cannot be replayed because the device is read-only.
struct MountQuirks {
  std::string_view type;
  std::string_view twin;
  std::string_view no_replay;
};
constexpr std::array kMountQuirks = {
    MountQuirks{"ext3", "", "noload"}, MountQuirks{"ext4", "", "noload"},
    MountQuirks{"xfs", "nouuid", "norecovery"}, MountQuirks{"btrfs", "", "rescue=nologreplay"}};

MountQuirks quirks_of(std::string_view type) {
  for (const MountQuirks& one : kMountQuirks) {
    if (one.type == type) return one;
  }
  return {};
}

Result<std::string> try_mount(const std::string& device, const std::string& folder,
                              std::vector<std::string_view> options) {
  std::erase(options, std::string_view());
  const std::string list = fmt::format("{}", fmt::join(options, ","));
  std::vector<std::string> command = {"mount"};
  if (!list.empty()) command.insert(command.end(), {"-o", list});
  command.insert(command.end(), {device, folder});
  return run_or_fail(command);
}

// A failed attach takes its device away, so the advice cannot name it.
std::string advice_instead_of_mount(const std::string& subject, std::string_view type,
                                    bool read_only) {
  const std::string advice = container_advice(type, "DEVICE", read_only);
  return advice.empty()
             ? ""
             : fmt::format(". {} {}. Attach without --mount to get that DEVICE", subject, advice);
}

struct Filesystem {
  std::string device;
  std::string type;
};

Result<Filesystem> only_filesystem(const std::string& device, bool read_only) {
  TRY_ASSIGN(const DeviceContent whole, content_of(device));
  std::string advice = advice_instead_of_mount("It", whole.type, read_only);
  if (!advice.empty()) return Error(Code::kConflict, device + " cannot be mounted" + advice);
  // Let mount try any other type: it supports more than blkid classes as filesystems.
  if (!whole.type.empty()) return Filesystem{device, whole.type};
  TRY(check_table_fits(device));
  if (whole.partition_table.empty()) {
    return Error(Code::kConflict,
                 fmt::format("{} has no filesystem to mount; --mkfs ext4 makes one", device));
  }
  std::vector<Filesystem> found;
  std::vector<std::string> names;
  for (const std::string& part : partitions_of(device)) {
    TRY(make_partition_node(part));
    TRY_ASSIGN(const DeviceContent content, content_of(part));
    if (content.filesystem) found.push_back({part, content.type});
    advice += advice_instead_of_mount(part, content.type, read_only);
    names.push_back(
        fmt::format("{} ({})", part, content.type.empty() ? "no filesystem" : content.type));
  }
  if (found.size() == 1) return found.front();
  if (names.empty()) {
    return Error(
        Code::kConflict,
        fmt::format("{} has a partition table ({}), in which the kernel finds no partition{}",
                    device, whole.partition_table,
                    has_program("partx") ? "" : "; partx is not installed (Debian: util-linux)"));
  }
  if (found.empty()) {
    return Error(Code::kConflict, fmt::format("no partition of {} has a filesystem to mount: {}{}",
                                              device, joined(names), advice));
  }
  return Error(
      Code::kConflict,
      fmt::format(
          "{} has more than one filesystem. Its partitions are {}. Choose one with --partition N{}",
          device, joined(names), advice));
}

// The value of "KEY=" in blkid's `export` output format.
std::string blkid_value(const std::string& text, std::string_view key) {
  for (const std::string_view line : split(text, '\n')) {
    if (line.starts_with(key)) return std::string(line.substr(key.size()));
  }
  return {};
}

// What blkid finds. It reports a device that it cannot open or read as one without a signature.
Result<DeviceContent> probe_with_blkid(const std::string& device, uint64_t offset) {
  constexpr int kNothingKnown = 2;
  constexpr int kSeveralKnown = 8;
  std::vector<std::string> command = {"blkid", "-p", "-o", "export"};
  if (offset != 0) command.insert(command.end(), {"-O", std::to_string(offset)});
  command.push_back(device);
  TRY_ASSIGN(const CommandOutput probe, run_command(command));
  if (probe.status == kNothingKnown) return DeviceContent{};
  if (probe.status != 0 && probe.status != kSeveralKnown) {
    return Error(Code::kIo,
                 fmt::format("blkid cannot tell what is on {}: it failed with status {}: {}",
                             device, probe.status, trim_lines(probe.errors)));
  }
  DeviceContent out;
  out.type = blkid_value(probe.output, "TYPE=");
  out.filesystem = blkid_value(probe.output, "USAGE=") == "filesystem";
  out.partition_table = blkid_value(probe.output, "PTTYPE=");
  out.block_bytes = parse_u64(blkid_value(probe.output, "BLOCK_SIZE=")).value_or(0);
  // Signatures of several filesystems: the device must not count as blank.
  if (probe.status != 0 && out.type.empty()) out.type = "ambiguous";
  return out;
}

// Reads where blkid looks: LUKS has a header at 4 MiB, and RAID and ZFS have theirs near the end.
Status read_signature_areas(LocalImage& device, uint64_t offset) {
  constexpr uint64_t kStartBytes = 4 * kMiB + 64 * kKiB;
  constexpr uint64_t kEndBytes = 2 * kMiB;
  TRY(image::read_up_to(device, offset, kStartBytes));
  TRY(image::read_up_to(device, std::max(device.size_bytes(), kEndBytes) - kEndBytes, kEndBytes));
  return {};
}

Result<uint32_t> sector_bytes_of(const std::string& device) {
  const UniqueFd fd(open(device.c_str(), O_RDONLY | O_CLOEXEC));
  int bytes = 0;
  if (!fd.valid() || ioctl(fd.get(), BLKSSZGET, &bytes) != 0) {
    return errno_error(errno, "opening " + device);
  }
  return static_cast<uint32_t>(bytes);
}

// An MBR does not record its unit. It is the one with which a partition begins with a signature;
// in doubt, the device's own.
Result<uint32_t> unit_of_mbr(const std::string& device, LocalImage& file, uint32_t own) {
  const uint32_t other = own == kSectorBytesUsual ? kSectorBytesLarge : kSectorBytesUsual;
  TRY_ASSIGN(const auto disk, image::open_image(image::Format::kRaw, file));
  const auto table = image::read_partition_table(*disk, other);
  if (!table.ok() || table->kind != "MBR" || table->end() > table->disk_bytes) return own;
  for (const image::Partition& one : table->partitions) {
    for (const uint32_t unit : {own, other}) {
      const uint64_t offset = one.offset / other * unit;
      if (offset >= table->disk_bytes) continue;
      TRY_ASSIGN(const DeviceContent there, content_of(device, offset));
      if (!there.type.empty()) return unit;
    }
  }
  return own;
}

Error other_sectors_needed(const std::string& what, uint32_t own, uint32_t needed) {
  return {Code::kConflict,
          fmt::format("{}, but the device has sectors of {} bytes; attach, import or restore the "
                      "disk with --sector-size {}",
                      what, own, needed)};
}

// The kernel would only say "wrong fs type, bad option, bad superblock".
Status check_blocks_fit(const std::string& device) {
  const Result<uint32_t> own = sector_bytes_of(device);
  if (!own.ok() || *own == kSectorBytesUsual) return {};
  const auto found = probe_with_blkid(device, 0);
  if (!found.ok() || found->block_bytes == 0 || found->block_bytes >= *own) return {};
  return other_sectors_needed(
      fmt::format("the {} on {} has blocks of {} bytes", found->type, device, found->block_bytes),
      *own, kSectorBytesUsual);
}

// mount succeeds if a filesystem that is unfit for writing falls back to reading.
std::string notice_if_read_only(const std::string& folder, std::string_view type) {
  if (!is_mounted_read_only(folder)) return {};
  return fmt::format("mounted read-only, because this {} filesystem cannot be written{}", type,
                     type == "ntfs" ? "; Windows may have hibernated, as Fast Startup does" : "");
}

}  // namespace

Result<DeviceContent> content_of(const std::string& device, uint64_t offset) {
  TRY_ASSIGN(DeviceContent found, probe_with_blkid(device, offset));
  if (!found.type.empty() || !found.partition_table.empty()) return found;
  // While the device is open, what was read stays in the page cache. So the second probe is right
  // even if reads fail only now and then.
  TRY_ASSIGN(const auto held, LocalImage::open(device));
  const Status readable = read_signature_areas(*held, offset);
  if (!readable.ok())
    return Error(readable.error().code, readable.error().message + "; what is on it is not known");
  return probe_with_blkid(device, offset);
}

Result<uint32_t> sector_bytes_for(const std::string& device) {
  constexpr size_t kSignatureAt = 510;
  constexpr size_t kStartBytes = size_t{2} * kSectorBytesLarge;
  TRY_ASSIGN(const uint32_t own, sector_bytes_of(device));
  TRY_ASSIGN(const auto file, LocalImage::open(device));
  TRY_ASSIGN(const ByteVector start, image::read_up_to(*file, 0, kStartBytes));
  if (start.size() < kStartBytes) return own;
  for (const uint32_t unit : {own, kSectorBytesUsual, kSectorBytesLarge}) {
    if (as_text(start).substr(unit).starts_with("EFI PART")) return unit;
  }
  if (load_little<uint16_t>(&start[kSignatureAt]) != 0xaa55) return own;
  TRY_ASSIGN(const DeviceContent content, content_of(device));
  if (content.partition_table.empty()) return own;
  return unit_of_mbr(device, *file, own);
}

Status check_table_fits(const std::string& device) {
  const Result<uint32_t> own = sector_bytes_of(device);
  if (!own.ok() || *own == kSectorBytesUsual) return {};
  const Result<uint32_t> needed = sector_bytes_for(device);
  if (!needed.ok() || *needed == *own) return {};
  return other_sectors_needed(
      fmt::format("the partition table of {} counts in {} bytes", device, *needed), *own, *needed);
}

void find_partitions(const std::string& device) {
  const auto content = probe_with_blkid(device, 0);
  if (!content.ok() || content->partition_table.empty()) return;
  // Add the partitions explicitly, for kernels that do not parse partition tables.
  if (partitions_of(device).empty()) (void)run_command({"partx", "--add", device});
  // Whoever needs a node reports why it cannot be made.
  for (const std::string& partition : partitions_of(device)) (void)make_partition_node(partition);
}

std::string container_advice(std::string_view type, const std::string& device, bool read_only) {
  if (type == kLvmType) {
    return fmt::format(
        "holds LVM; its volumes appear in /dev/mapper after `sudo vgchange -ay --devices {}`",
        device);
  }
  if (type != kLuksType) return {};
  return fmt::format(
      "is encrypted with LUKS; it appears in /dev/mapper after `sudo cryptsetup open {}{} luks-{}`",
      read_only ? "--readonly " : "", device, std::filesystem::path(device).filename().string());
}

std::vector<std::string> unopened_containers(const std::string& device, bool read_only) {
  std::vector<std::string> parts = partitions_of(device);
  if (parts.empty()) parts.push_back(device);
  std::vector<std::string> out;
  for (const std::string& part : parts) {
    if (!closing_commands(part).empty() || !mounts_of(part).empty()) continue;
    const auto content = probe_with_blkid(part, 0);
    const std::string advice = content.ok() ? container_advice(content->type, part, read_only) : "";
    if (!advice.empty()) out.push_back(fmt::format("{} {}", part, advice));
  }
  return out;
}

bool is_mounted_read_only(const std::string& folder) {
  struct statvfs mounted{};
  return statvfs(folder.c_str(), &mounted) == 0 && (mounted.f_flag & ST_RDONLY) != 0;
}

Result<std::string> mount_device(const std::string& device, const std::string& folder,
                                 bool read_only, Journal journal) {
  TRY_ASSIGN(const Filesystem found, only_filesystem(device, read_only));
  const MountQuirks quirks = quirks_of(found.type);
  const std::string_view mode = read_only ? "ro" : "";
  const auto mounted = try_mount(found.device, folder, {mode, quirks.twin});
  if (mounted.ok()) return read_only ? std::string() : notice_if_read_only(folder, found.type);
  TRY(check_blocks_fit(found.device));
  if (!read_only || quirks.no_replay.empty()) return mounted.error();
  if (journal == Journal::kRequired) {
    return Error(mounted.error().code, kNeedsReplayReason, mounted.error().message);
  }
  if (!try_mount(found.device, folder, {mode, quirks.twin, quirks.no_replay}).ok()) {
    return mounted.error();
  }
  return fmt::format(
      "mounted with {}: what only the filesystem's journal holds is not seen; attached for "
      "writing, it would be",
      quirks.no_replay);
}

}  // namespace strata::host
