// GceDialect: Compute Engine's API for disks, snapshots and images.
//
// JSON in and out. Thread rule: as front::Dialect.
#pragma once

#include <string>

#include "blockdev/cloud/gce/gce_call.h"
#include "blockdev/cloud/wire/cloud_steps.h"

namespace strata::cloud {

class GceDialect final : public front::Dialect {
 public:
  // The referenced services outlive this. region: the server's S3 region.
  GceDialect(CloudVolumes& volumes, CloudSnapshots& snapshots, CloudImages& images,
             const std::string& region, Wiring wiring);

  [[nodiscard]] std::unique_ptr<front::Steps> begin(front::Request& request) override;
  void forget_operations() { operations_.clear(); }

 private:
  class Steps;

  GceOperations operations_;
  const GceGround ground_;
  const Wiring wiring_;
};

}  // namespace strata::cloud
