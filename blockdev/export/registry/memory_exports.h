// MemoryExports: adds RAM disks to an ExportTable, for measuring a protocol's overhead without disk
// cost. They are not persistent.
//
// Thread rule: made by one thread; then as every ExportTable.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "blockdev/device/export_table.h"
#include "blockdev/device/memory/memory_device.h"

namespace strata::exports {

struct MemoryVolume {
  std::string name;
  uint64_t size_bytes = 0;
};

class MemoryExports final : public device::ExportTable {
 public:
  // `others` outlives this, and its exports come first. kInvalidArgument for an invalid volume name
  // or size, kAlreadyExists for a name that is taken, kNoSpace if the memory is not available.
  [[nodiscard]] static Result<std::unique_ptr<MemoryExports>> create(
      device::ExportTable& others, const std::vector<MemoryVolume>& specs);

  [[nodiscard]] std::vector<device::ExportInfo> exports() const override;
  [[nodiscard]] Result<std::unique_ptr<device::ExportLease>> lease_for(
      std::string_view name, std::string_view client) override;
  [[nodiscard]] bool may_wait(std::string_view name) const override {
    return others_.may_wait(name);
  }
  // Zeroes all RAM disks. kConflict while any has a client.
  [[nodiscard]] Status zero();
  [[nodiscard]] bool has_clients() const noexcept { return leased_.use_count() > 1; }
  using Devices = std::map<std::string, std::unique_ptr<device::MemoryDevice>, std::less<>>;
  [[nodiscard]] const Devices& devices() const noexcept { return devices_; }

 private:
  explicit MemoryExports(device::ExportTable& others) : others_(others) {}
  device::ExportTable& others_;
  Devices devices_;
  // Each lease holds a copy, so the use count shows whether there are clients.
  const std::shared_ptr<const bool> leased_ = std::make_shared<const bool>(true);
};

}  // namespace strata::exports
