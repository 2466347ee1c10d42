// Services: the object server, the block server and the services built on them, without their HTTP
// ports.
#pragma once

#include <memory>

#include "common/gateway/cost/meter.h"
#include "common/gateway/journal.h"
#include "common/runtime/worker/scheduler.h"
#include "objstore/api/sqs_sns/service.h"
#include "objstore/object/encryption/volume_keys.h"
#include "objstore/services/migration/move_worker.h"
#include "objstore/services/notifications/webhook_registry.h"
#include "strata/control/object_routes.h"
#include "strata/serve/block_server.h"
#include "strata/serve/disk_apis.h"
#include "strata/serve/object_server.h"
#include "strata/serve/runtime.h"

namespace strata::app {

// Thread rule: one thread opens them, in this order. Then any thread may use the members.
struct Services {
  explicit Services(Runtime& shared) : runtime(shared) {}

  // Opens the drives or the Ceph pool, and recovers their data.
  [[nodiscard]] Status open_objects();
  // Opens volumes and snapshots, and the scheduler with the workers of both servers.
  [[nodiscard]] Status open_volumes();
  [[nodiscard]] Status open_disk_apis();
  // s3_url: the base of the queues' URLs, asked once the port is bound.
  [[nodiscard]] Status open_queues(std::function<std::string()> s3_url);

  [[nodiscard]] AccessDeps access_deps() const;

  // Destroyed in reverse.
  Runtime& runtime;
  // Drives and volumes that share a filesystem share its free space.
  const std::shared_ptr<io::SpaceLedger> ledger = std::make_shared<io::SpaceLedger>();
  std::unique_ptr<ObjectServer> objects;
  std::unique_ptr<queues::Service> queues;
  std::unique_ptr<notifications::WebhookRegistry> webhooks;  // set by open_events
  std::unique_ptr<encryption::VolumeKeys> volume_keys;
  std::unique_ptr<BlockServer> blocks;
  std::unique_ptr<migration::MoveWorker> move;  // set by open_move (start_steps.h)
  std::unique_ptr<worker::Scheduler> scheduler;
  std::unique_ptr<DiskApis> disk_apis;
  gateway::Journal journal;  // of requests to the clouds' APIs
  cost::Meter meter{journal, runtime.clock};
};

}  // namespace strata::app
