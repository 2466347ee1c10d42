// Catalog: the wait for the last writes of a server that was killed
// (blockdev/device/file/writer_lock.h).
//
// No mutex is held meanwhile, so the volume can be listed and examined. Its clients share one
// deadline: with one each, those that try again would keep all threads that open volumes busy.
#include <fmt/format.h>

#include <thread>

#include "blockdev/device/file/writer_lock.h"
#include "blockdev/volume/catalog_state.h"

namespace strata::volume {

bool Catalog::Impl::has_earlier_writer(Entry& entry) const {
  if (entry.in_cluster) return false;
  const Metadata metadata = metadata_of(entry);
  const auto& disk = metadata.device;
  if (disk && (!disk->is_image() || disk->read_only() || disk->is_served())) return false;
  // The mutex keeps the volume closed: once open, this server holds the writer lock itself.
  const MutexLock closed(entry.device_mutex);
  if (entry.device == nullptr &&
      device::has_writer_lock(disk ? disk->path : folder.image_path(metadata.name))) {
    return true;
  }
  entry.earlier_writer_deadline.reset();
  return false;
}

Status Catalog::Impl::wait_for_earlier_writer(Entry& entry) const {
  // Do not wait for a volume with a fault: it is refused anyway.
  while (check_usable(entry).ok() && has_earlier_writer(entry)) {
    UniqueLock lock(entry.device_mutex);
    auto& deadline = entry.earlier_writer_deadline;
    if (!deadline) deadline = Deadline::after(device::kEarlierWriterWait);
    if (deadline->passed(std::chrono::steady_clock::now())) {
      return device::writer_busy_error(fmt::format("the volume '{}'", metadata_of(entry).name));
    }
    lock.unlock();
    std::this_thread::sleep_for(device::kWriterLockPause);
  }
  return {};
}

}  // namespace strata::volume
