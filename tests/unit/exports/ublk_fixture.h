// The server's ublk devices over a simulated driver.
#pragma once

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "blockdev/device/memory/memory_device.h"
#include "blockdev/export/registry/ublk_devices.h"
#include "common/base/codec/json.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/block_exports.h"
#include "tests/support/simulated_ublk.h"

namespace strata::exports {

// The driver is opened anew by each server, and the kernel behind it stays.
class SharedDriver final : public ublk::Driver {
 public:
  explicit SharedDriver(testing::SimulatedUblk& kernel) : kernel_(kernel) {}
  [[nodiscard]] uint64_t features() const noexcept override { return kernel_.features(); }
  Result<ublk::DeviceInfo> add(const ublk::DeviceInfo& wanted) override {
    return kernel_.add(wanted);
  }
  Result<ublk::DeviceInfo> info(uint32_t device) override { return kernel_.info(device); }
  Status set_params(uint32_t device, const ublk::Params& params) override {
    return kernel_.set_params(device, params);
  }
  Status start(uint32_t device) override { return kernel_.start(device); }
  Status stop(uint32_t device, bool force) override { return kernel_.stop(device, force); }
  Status remove(uint32_t device) override { return kernel_.remove(device); }
  Status start_recovery(uint32_t device) override { return kernel_.start_recovery(device); }
  Status end_recovery(uint32_t device) override { return kernel_.end_recovery(device); }
  Status update_size(uint32_t device, uint64_t sectors) override {
    return kernel_.update_size(device, sectors);
  }
  Result<std::unique_ptr<ublk::QueueChannel>> open_queue(const ublk::DeviceInfo& device,
                                                         uint16_t queue) override {
    return kernel_.open_queue(device, queue);
  }

 private:
  testing::SimulatedUblk& kernel_;
};

class ServedByUblk : public ::testing::Test {
 protected:
  ServedByUblk() {
    CHECK(files_.create_directory("/data").ok());
    exports_.add("db", *disk_);
    exports_.add(kAttached, *disk_);
    start();
  }
  void start() { start(exports_); }
  void start(device::ExportTable& exports) {
    registry_ = std::make_unique<metrics::Registry>();
    auto opened = UblkDevices::open(
        {.files = files_,
         .exports = exports,
         .registry = *registry_,
         .random = random_,
         .open_driver = [this]() -> Result<std::unique_ptr<ublk::Driver>> {
           if (!kernel_has_ublk_) return Error(Code::kUnsupported, "this kernel has no ublk");
           return std::unique_ptr<ublk::Driver>(std::make_unique<SharedDriver>(kernel_));
         }},
        "/data");
    ASSERT_TRUE(opened.ok()) << opened.error().message;
    devices_ = std::move(opened).value();
    devices_->start();
  }
  void stop() {
    devices_->stop();
    devices_.reset();
  }
  [[nodiscard]] nlohmann::json list() {
    const auto bytes = io::read_file(files_, "/data/ublk.json", kMiB).value();
    return codec::parse_json(as_text(bytes), kMiB).value()["devices"];
  }

  static constexpr const char* kToken = "0123456789abcdef0123456789abcdef";
  const std::string kAttached = std::string("db:attach-") + kToken;
  io::MemoryFileSystem files_;
  std::unique_ptr<device::MemoryDevice> disk_ = device::MemoryDevice::create(kMiB).value();
  testing::BlockExports exports_;
  SeededRandom random_{7};
  testing::SimulatedUblk kernel_;
  bool kernel_has_ublk_ = true;
  std::unique_ptr<metrics::Registry> registry_;
  std::unique_ptr<UblkDevices> devices_;
};

}  // namespace strata::exports
