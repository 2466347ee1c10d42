// Opens a server's services, and passes each its dependencies.
#include "strata/serve/services.h"

#include "common/base/user_input.h"
#include "objstore/api/s3/s3_protocol.h"
#include "strata/serve/localstack_variables.h"
#include "strata/serve/snapshot_backends.h"

namespace strata::app {
namespace {

// Tests that were written for LocalStack or moto purge and re-create their queues at once. So the
// waits are off there, unless --s3-checks or LocalStack's variables ask for them.
queues::AwsRules queue_rules(const ServeOptions& options) {
  const bool strict = options.s3_checks == "strict";
  const bool asked = strict && options.s3_checks_given;
  const auto waits = [&](const std::string& variable) {
    if (options.like != Like::kLocalStack && options.like != Like::kMoto) return strict;
    return asked || parse_switch(localstack_variable(variable)).value_or(false);
  };
  return {.strict = strict,
          .waits_after_purge = waits("SQS_DELAY_PURGE_RETRY"),
          .waits_after_deletion = waits("SQS_DELAY_RECENTLY_DELETED"),
          .omits_empty_lists = options.like == Like::kMoto ? asked : strict};
}

}  // namespace

Status Services::open_objects() {
  const auto has_profile = [this](std::string_view bucket) {
    return runtime.emulator.profiles.of(bucket) != nullptr;
  };
  const ObjectServer::Deps deps{
      runtime.files,    runtime.clock,       runtime.random, *runtime.store_pool, *runtime.loops,
      runtime.registry, *runtime.drive_list, ledger,         runtime.memory,      has_profile};
  ServeOptions options = runtime.options;
  options.drives = runtime.drive_list->paths();
  TRY_ASSIGN(objects, ObjectServer::open(options, runtime.credentials, deps));
  return {};
}

Status Services::open_volumes() {
  scheduler = std::make_unique<worker::Scheduler>(runtime.files, workers_path(runtime.options.data),
                                                  runtime.clock);
  for (const worker::Job& job : objects->workers()) scheduler->add(*job.worker, job.default_rate);
  volume_keys = std::make_unique<encryption::VolumeKeys>(objects->keys(), runtime.random);
  TRY_ASSIGN(blocks,
             BlockServer::open(runtime.options,
                               {runtime.files, runtime.clock, runtime.random, runtime.registry,
                                runtime.memory, *ledger, *volume_keys, objects->peers()},
                               snapshot_backends(*objects, *runtime.loops, runtime.clock,
                                                 runtime.options.region)));
  for (const worker::Job& job : blocks->snapshots().workers()) {
    scheduler->add(*job.worker, job.default_rate);
  }
  scheduler->add(blocks->uploads(), 0);
  return {};
}

Status Services::open_disk_apis() {
  const cloud::CloudDeps deps{
      blocks->catalog(),
      blocks->snapshots(),
      blocks->uploads(),
      *scheduler,
      runtime.files,
      runtime.clock,
      runtime.random,
      absolute_path(runtime.options.data),
      blocks->server_id(),
      objects->directory().owner_account(),
      blocks->volumes(),
      server_callbacks(objects->service().key_context(), absolute_path(runtime.options.data)),
      blocks->instances(),
      std::bind_front(&BlockServer::disconnect, blocks.get()),
      runtime.options.cloud_state_delay};
  TRY_ASSIGN(disk_apis,
             DiskApis::open(deps, *objects, *runtime.loops, *runtime.pool, runtime.options.region));
  return {};
}

Status Services::open_queues(std::function<std::string()> s3_url) {
  TRY_ASSIGN(queues, queues::Service::open(
                         {objects->store(), objects->clock(), runtime.random, runtime.memory,
                          objects->events(), runtime.options.account, runtime.options.region,
                          objects->s3().authenticate_for("sqs", false),
                          objects->s3().authenticate_for("sns", false), std::move(s3_url),
                          objects->service().key_context(), *runtime.store_pool, runtime.injector,
                          queue_rules(runtime.options)}));
  return {};
}

AccessDeps Services::access_deps() const {
  return {objects->directory(), objects->objects(), *runtime.loops,
          objects->clock(),     runtime.random,     runtime.options.region};
}

}  // namespace strata::app
