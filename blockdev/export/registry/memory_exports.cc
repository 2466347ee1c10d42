// MemoryExports: creates, leases and resets the RAM disks of --memory-volumes.
#include "blockdev/export/registry/memory_exports.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/device/exclusive_name.h"
#include "blockdev/volume/catalog.h"
#include "blockdev/volume/metadata.h"

namespace strata::exports {
namespace {

struct Lease final : device::ExportLease {
  Lease(device::MemoryDevice& leased, std::string_view export_name,
        std::shared_ptr<const bool> counted)
      : held(leased), known_as(export_name), count(std::move(counted)) {}
  [[nodiscard]] device::BlockDevice& device() noexcept override { return held; }
  [[nodiscard]] std::string_view name() const noexcept override { return known_as; }
  device::MemoryDevice& held;
  const std::string known_as;
  const std::shared_ptr<const bool> count;
};

}  // namespace

Result<std::unique_ptr<MemoryExports>> MemoryExports::create(
    device::ExportTable& others, const std::vector<MemoryVolume>& specs) {
  std::unique_ptr<MemoryExports> self(new MemoryExports(others));
  const std::vector<device::ExportInfo> taken = others.exports();
  for (const MemoryVolume& spec : specs) {
    TRY(volume::check_volume_name(spec.name));
    TRY(volume::check_volume_size(spec.size_bytes));
    const bool is_taken = self->devices_.contains(spec.name) ||
                          std::ranges::count(taken, spec.name, &device::ExportInfo::name) != 0;
    if (is_taken) {
      return Error(Code::kAlreadyExists,
                   fmt::format("--memory-volumes: a volume '{}' is there already", spec.name));
    }
    TRY_ASSIGN(auto made, device::MemoryDevice::create(spec.size_bytes));
    self->devices_.emplace(spec.name, std::move(made));
  }
  return self;
}

std::vector<device::ExportInfo> MemoryExports::exports() const {
  std::vector<device::ExportInfo> out = others_.exports();
  for (const auto& [name, device] : devices_) out.push_back({name, "in memory, kept nowhere"});
  return out;
}

Result<std::unique_ptr<device::ExportLease>> MemoryExports::lease_for(std::string_view name,
                                                                      std::string_view client) {
  const auto found = devices_.find(device::split_exclusive(name).plain);
  if (found == devices_.end()) return others_.lease_for(name, client);
  return std::unique_ptr<device::ExportLease>(
      std::make_unique<Lease>(*found->second, found->first, leased_));
}

Status MemoryExports::zero() {
  if (has_clients()) return Error(Code::kConflict, "a volume in memory has a client");
  for (const auto& [name, device] : devices_) device->zero();
  return {};
}

}  // namespace strata::exports
