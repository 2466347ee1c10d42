// GceProtocol: Compute Engine's API for disks, snapshots and images.
//
// JSON in and out. Thread rule: as gateway::Protocol.
#pragma once

#include <string>

#include "blockdev/api/gce/gce_call.h"
#include "blockdev/api/shared/cloud_api_handler.h"

namespace strata::cloud {

class GceProtocol final : public gateway::Protocol {
 public:
  // The referenced services outlive this. region: the server's S3 region.
  GceProtocol(CloudVolumes& volumes, CloudSnapshots& snapshots, CloudImages& images,
              const std::string& region, ApiDeps deps);

  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;
  void forget_operations() { operations_.clear(); }

 private:
  class Handler;

  GceOperations operations_;
  const GceDeps gce_;
  const ApiDeps deps_;
};

}  // namespace strata::cloud
