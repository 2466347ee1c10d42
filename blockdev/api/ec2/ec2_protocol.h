// Ec2Protocol: EC2's API for volumes and snapshots, for clients that send all their calls to the S3
// port.
//
// A form with Action=..., an XML document back. Source: EC2 API reference (2016-11-15). Thread
// rule: as gateway::Protocol.
#pragma once

#include "blockdev/api/image_tasks/image_tasks.h"
#include "blockdev/api/resources/cloud_images.h"
#include "blockdev/api/resources/cloud_launches.h"
#include "blockdev/api/resources/cloud_snapshots.h"
#include "blockdev/api/resources/cloud_volumes.h"
#include "blockdev/api/shared/cloud_api_handler.h"

namespace strata::cloud {

class Ec2Protocol final : public gateway::Protocol {
 public:
  // All outlive this.
  Ec2Protocol(CloudVolumes& volumes, CloudSnapshots& snapshots, CloudImages& images,
              ImageTasks& tasks, ApiDeps deps)
      : volumes_(volumes),
        snapshots_(snapshots),
        images_(images),
        tasks_(tasks),
        launches_(snapshots.deps(), volumes),
        deps_(std::move(deps)) {}

  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  class Handler;

  CloudVolumes& volumes_;
  CloudSnapshots& snapshots_;
  CloudImages& images_;
  ImageTasks& tasks_;
  CloudLaunches launches_;
  const ApiDeps deps_;
};

}  // namespace strata::cloud
