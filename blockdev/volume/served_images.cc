// Catalog: the volumes whose disk is a ServedImage.
#include <fmt/format.h>

#include <utility>

#include "blockdev/device/file/writer_lock.h"
#include "blockdev/volume/catalog_state.h"
#include "common/base/wait_until.h"

namespace strata::volume {

std::shared_ptr<ServedImage> Catalog::Impl::served_of(const Entry& entry) const {
  const MutexLock lock(mutex);
  return entry.served;
}

void Catalog::Impl::set_served(Entry& entry, std::shared_ptr<ServedImage> image) {
  UniqueLock lock(mutex);
  entry.served.swap(image);
  lock.unlock();
  // Waits for the earlier one's program to end.
  image.reset();
}

Result<std::shared_ptr<ServedImage>> Catalog::Impl::open_served(const DeviceReference& disk) const {
  if (options.open_served_image) return options.open_served_image(disk);
  return Error(Code::kUnsupported, "this server has only raw images in place");
}

Result<VolumeInfo> Catalog::Impl::add_on_served(Metadata metadata, const CreateOptions& wanted) {
  TRY_ASSIGN(std::shared_ptr<ServedImage> image, open_served(*metadata.device));
  TRY(image->check_tables());
  {
    TRY_ASSIGN(const auto disk, image->open_device(UINT64_MAX));
    metadata.size_bytes = disk->geometry().size_bytes;
  }
  if (!check_image_size(metadata.size_bytes).ok()) {
    return Error(Code::kUnsupported, "volume_size",
                 fmt::format("the disk in {} has {} bytes, and a volume has 4 KiB to 64 TiB",
                             metadata.device->path, metadata.size_bytes));
  }
  return add(std::move(metadata), wanted, nullptr, std::move(image));
}

void Catalog::Impl::wait_for_earlier_program(const Metadata& metadata) {
  const auto& disk = metadata.device;
  if (!disk || !disk->is_served() || disk->kind != DiskKind::kImage) return;
  // After that time the volume fails as in use, and recovers when the file is free.
  (void)wait_until([&] { return !device::has_writer_lock(disk->path); },
                   device::kEarlierWriterWait);
}

void Catalog::Impl::record_loss(Entry& entry, const ServedImage& image) {
  if (!image.take_loss()) return;
  const MutexLock lock(mutex);
  entry.flush_failed = true;
}

Status Catalog::Impl::check_served(Entry& entry, const DeviceReference& disk, bool open) {
  if (const auto image = served_of(entry)) {
    Status sound = image->check_files();
    record_loss(entry, *image);
    if (sound.ok() && open && !image->ready()) {
      return Error(Code::kIo, fmt::format("the program that serves {} has ended or failed; "
                                          "disconnect or detach all clients, and it starts again",
                                          disk.path));
    }
    if (sound.ok() || open) return sound;
  }
  set_served(entry, nullptr);
  TRY_ASSIGN(auto image, open_served(disk));
  set_served(entry, std::move(image));
  return {};
}

Result<std::unique_ptr<device::BlockDevice>> Catalog::Impl::open_served_disk(
    Entry& entry, const Metadata& metadata, OpenDevice& open) {
  open.served = served_of(entry);
  const DeviceReference& file = *metadata.device;
  if (open.served == nullptr) return Error(Code::kBusy, file.path + " was replaced; try again");
  TRY_ASSIGN(auto disk, open.served->open_device(metadata.size_bytes));
  TRY(check_same_device(file, metadata.size_bytes, {{}, disk->geometry().size_bytes}));
  return disk;
}

void Catalog::Impl::fsck_served(Entry& entry, FsckReport& report) {
  const auto image = served_of(entry);
  if (image == nullptr) return;
  if (entry.device != nullptr) {
    report.checked.emplace_back(
        "that the image's files are there; its tables only without clients");
    return;
  }
  report.checked.emplace_back("the tables of the image and its backing files, as far as QEMU can");
  if (const Status sound = image->check_tables(); !sound.ok()) {
    report.findings.push_back({sound.error().message});
  }
}

}  // namespace strata::volume
