// InstanceExports: an ExportTable for NBD and ublk that enforces volume reservations. A volume that
// is reserved for an instance with an address is refused to all other machines, including this one.
// One that is reserved read-only for an instance cannot be written.
//
// A volume can also be requested by its cloud API id, "vol-0123...", instead of its name.
//
// Thread rule: as every ExportTable.
#pragma once

#include "blockdev/device/export_table.h"
#include "blockdev/export/registry/instances.h"
#include "blockdev/volume/catalog.h"

namespace strata::exports {

class InstanceExports final : public device::ExportTable {
 public:
  // The arguments must outlive this. others: the wrapped table, including the catalogue's volumes.
  InstanceExports(device::ExportTable& others, const volume::Catalog& volumes, Instances& instances)
      : others_(others), volumes_(volumes), instances_(instances) {}
  [[nodiscard]] std::vector<device::ExportInfo> exports() const override {
    return others_.exports();
  }
  [[nodiscard]] Result<std::unique_ptr<device::ExportLease>> lease_for(
      std::string_view name, std::string_view client) override;
  [[nodiscard]] bool may_wait(std::string_view name) const override;

 private:
  struct Resolved {
    std::string name;       // of the export
    std::string volume_id;  // empty: it is no volume
    bool is_local = false;  // only this server has it
  };
  [[nodiscard]] Resolved resolve(std::string_view name) const;
  // Whether a peer may just have created or attached the volume.
  [[nodiscard]] bool may_be_stale(const Resolved& resolved) const;
  [[nodiscard]] Status check_admitted(const Resolved& resolved, std::string_view client);

  device::ExportTable& others_;
  const volume::Catalog& volumes_;
  Instances& instances_;
};

}  // namespace strata::exports
