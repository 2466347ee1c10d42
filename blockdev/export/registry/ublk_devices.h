// UblkDevices: manages the volumes that this process serves as /dev/ublkbN. They are recorded in
// the data folder (ublk_list.h), so that a restarted server recovers them.
//
// Thread rule: opened, started and stopped by one thread; all else from any thread.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "blockdev/device/export_table.h"
#include "blockdev/export/registry/ublk_list.h"
#include "blockdev/export/ublk/device.h"
#include "common/base/codec/json_fields.h"
#include "common/base/metrics/metrics.h"
#include "common/base/mutex.h"
#include "common/base/random.h"
#include "common/runtime/io/file_system.h"

namespace strata::exports {

struct UblkSpec {
  std::string volume = {};
  std::string token = {};  // of its attachment; empty: none
  bool read_only = false;
  uint32_t queues = 0;  // 0: as many as the host has processors, at most 4
  bool copy = false;    // copy data even if zero copy is possible
  uint32_t sector_bytes = ublk::kSectorBytes;
  JSON_FIELDS(UblkSpec, required(volume), token, read_only, queues, copy, sector_bytes)
};

struct UblkStatus {
  UblkRecord record;
  uint32_t queues = 0;
  bool recoverable = false;  // it outlives this server
  bool zero_copy = false;    // data goes between the kernel's pages and the disk
  std::string problem = {};  // why it is not served
};

class UblkDevices {
 public:
  // The dependencies must outlive this.
  struct Deps {
    io::FileSystem& files;
    device::ExportTable& exports;
    metrics::Registry& registry;
    RandomSource& random;
    std::function<Result<std::unique_ptr<ublk::Driver>>()> open_driver = ublk::open_kernel_driver;
  };
  // Reads the list. One that is damaged is quarantined (common/runtime/io/quarantine.h).
  [[nodiscard]] static Result<std::unique_ptr<UblkDevices>> open(const Deps& deps,
                                                                 const std::string& data);
  ~UblkDevices();
  UblkDevices(const UblkDevices&) = delete;
  UblkDevices& operator=(const UblkDevices&) = delete;

  // Recovers the devices on the list. One that is gone, as after a restart of the host, is
  // forgotten; one that cannot be served stays on the list with the reason, and waits.
  void start();
  // Completes in-flight requests and leaves the devices to the next server. A device that cannot be
  // recovered ends.
  void stop();

  // kConflict if the volume is a device already.
  [[nodiscard]] Result<UblkStatus> add(const UblkSpec& wanted);
  // Removes the volume's device; kNotFound if there is none. Without `force`, kConflict while it is
  // in use. A device that is not being served is always removed, and its waiting requests fail.
  [[nodiscard]] Status remove(const std::string& volume, bool force);
  [[nodiscard]] std::vector<UblkStatus> list() const;
  // The path of the volume's device; empty if it has none.
  [[nodiscard]] std::string path_of(const std::string& volume) const;
  // Tells the kernel that the volume was resized.
  void refresh(const std::string& volume);

 private:
  struct Entry {
    UblkRecord record;
    std::unique_ptr<ublk::Device> device;
    std::string problem = {};
  };
  UblkDevices(const Deps& deps, const std::string& data);
  [[nodiscard]] Status save() REQUIRES(mutex_);
  void save_or_log() REQUIRES(mutex_);
  [[nodiscard]] Status ensure_driver() REQUIRES(mutex_);
  // False: the device is gone.
  [[nodiscard]] Result<bool> recover(Entry& entry, Deadline deadline) REQUIRES(mutex_);
  [[nodiscard]] Status make(Entry& entry, const UblkSpec& wanted) REQUIRES(mutex_);
  [[nodiscard]] Result<std::unique_ptr<device::ExportLease>> lease(const UblkRecord& record) const;
  [[nodiscard]] static UblkStatus status_of(const Entry& entry);

  const Deps deps_;
  const std::string path_;
  ublk::Instruments instruments_;
  mutable Mutex mutex_;
  std::unique_ptr<ublk::Driver> driver_ GUARDED_BY(mutex_);  // opened when first needed
  std::vector<std::unique_ptr<Entry>> entries_ GUARDED_BY(mutex_);
  bool stopped_ GUARDED_BY(mutex_) = false;
  std::atomic<size_t> count_{0};
};

}  // namespace strata::exports
