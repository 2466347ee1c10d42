// Compares the partition table and /dev with what /sys says of a device's partitions.
#include "blockdev/export/host/partition_node.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>

#include "blockdev/device/image/partition_table.h"
#include "blockdev/export/host/command.h"
#include "blockdev/export/host/device_use.h"
#include "blockdev/export/host/local_image.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::host {
namespace {

// Empty if the kernel has no such partition.
std::string partition_attribute(const std::string& partition, const char* name) {
  std::ifstream file("/sys/class/block" / std::filesystem::path(partition).filename() / name);
  std::string line;
  std::getline(file, line);
  return line;
}

Result<image::PartitionTable> table_of_device(const std::string& device) {
  UniqueFd fd(open(device.c_str(), O_RDONLY | O_CLOEXEC));
  int sector_bytes = 0;
  if (!fd.valid() || ioctl(fd.get(), BLKSSZGET, &sector_bytes) != 0) {
    return errno_error(errno, "opening " + device);
  }
  TRY_ASSIGN(const auto file, LocalImage::of(std::move(fd), device));
  TRY_ASSIGN(const auto disk, image::open_image(image::Format::kRaw, *file));
  return image::read_partition_table(*disk, static_cast<uint64_t>(sector_bytes));
}

}  // namespace

Status make_partition_node(const std::string& partition) {
  const std::string numbers = partition_attribute(partition, "dev");
  std::string_view rest = numbers;
  const auto major_part = parse_u64(take_until(rest, ':'));
  const auto minor_part = parse_u64(rest);
  if (!major_part || !minor_part) return Error(Code::kNotFound, "the kernel has no " + partition);
  const dev_t number =
      makedev(static_cast<unsigned>(*major_part), static_cast<unsigned>(*minor_part));
  struct stat info{};
  if (stat(partition.c_str(), &info) == 0 && S_ISBLK(info.st_mode)) {
    if (info.st_rdev == number) return {};
    // Partitions get their numbers as they come, so this node may now be another disk's.
    unlink(partition.c_str());
  }
  if (mknod(partition.c_str(), S_IFBLK | 0600, number) == 0) return {};
  return errno_error(errno,
                     fmt::format("/dev has no node for the partition {}; making one", partition));
}

Result<std::string> partition_node(const std::string& device, uint32_t number) {
  TRY_ASSIGN(const image::PartitionTable table, table_of_device(device));
  TRY_ASSIGN(const image::Partition wanted, image::find_partition(table, number));
  for (const std::string& partition : partitions_of(device)) {
    const auto attribute = [&](const char* name) {
      return parse_u64(partition_attribute(partition, name));
    };
    // /sys counts in sectors of 512 bytes on every disk.
    if (attribute("partition") != number ||
        attribute("start") != wanted.offset / image::kSectorBytes)
      continue;
    TRY(make_partition_node(partition));
    return partition;
  }
  return Error(
      Code::kConflict,
      fmt::format("the kernel does not have partition {} of {} as its table describes it; {}",
                  number, device,
                  has_program("partx") ? "if the table has changed, detach the volume first"
                                       : "partx is not installed (Debian: util-linux)"));
}

void forget_partitions(const std::string& device) {
  const std::vector<std::string> partitions = partitions_of(device);
  if (partitions.empty()) return;
  (void)run_command({"partx", "--delete", device});
  for (const std::string& partition : partitions) {
    std::error_code gone;
    if (partition_attribute(partition, "dev").empty() &&
        std::filesystem::is_block_file(partition, gone)) {
      unlink(partition.c_str());
    }
  }
}

}  // namespace strata::host
