// Handles /v1/move, and reports the options and files that the new server needs.
#include "strata/move/move_route.h"

#include "strata/base/drive_list.h"
#include "strata/routes/workers.h"

namespace strata::app {
namespace {

using migration::MoveStatus;
using migration::MoveWorker;

void describe_new_server(const MoveDeps& deps, routes::Move& out) {
  const ServeOptions& options = deps.options;
  std::vector<std::string> words = {out.to.starts_with(kCephPrefix) ? "--store" : "--data", out.to};
  const migration::SkippedVolumes skipped = volumes_staying(out.to, options);
  if (options.rbd_pool_given && (skipped == migration::SkippedVolumes::kInCluster ||
                                 skipped == migration::SkippedVolumes::kAll)) {
    words.insert(words.end(), {"--rbd-pool", options.rbd_pool});
  }
  // These files are the operator's secrets, so they are never copied automatically.
  auto& files = out.files.emplace();
  if (options.kms_key_file_given) {
    words.insert(words.end(), {"--kms-key-file", absolute_path(options.kms_key_file)});
    out.key_file = words.back();
  }
  for (const char* const name : {"google-accounts", "azure-token-key.pem"}) {
    const std::string path = io::join_path(absolute_path(options.data), name);
    if (deps.files.info(path).ok()) files.push_back(path);
  }
  out.options = std::move(words);
  auto& volumes = out.volumes.emplace();
  for (const volume::VolumeKey& volume : deps.catalog.keys()) volumes[volume.name] = volume.id;
}

routes::Move describe_move(const MoveWorker& worker, const MoveDeps& deps,
                           const worker::Scheduler& scheduler, const std::string& warning) {
  const Result<worker::WorkerStatus> shown = scheduler.show(worker.name());
  routes::Move out{worker.status(), shown.ok() && shown->state == worker::State::kPaused, warning};
  if (out.state == MoveStatus::State::kFinished) describe_new_server(deps, out);
  return out;
}

Status apply_move_change(MoveWorker& worker, const routes::MoveChange& change,
                         std::string& warning) {
  if (change.to) {
    const std::string& to = *change.to;
    if (!change.data_pool) return worker.start(to, {});
    if (!to.starts_with(kCephPrefix) || to.substr(kCephPrefix.size()) == change.data_pool) {
      return Error(Code::kInvalidArgument, "--data-pool needs --to ceph:POOL with another pool");
    }
    return worker.start(to, *change.data_pool);
  }
  if (!change.action) return Error(Code::kInvalidArgument, "an action is finish or cancel");
  if (change.action == routes::MoveAction::kFinish) return worker.finish();
  TRY_ASSIGN(warning, worker.cancel());
  return {};
}

}  // namespace

void add_move_routes(gateway::Router& router, MoveWorker& worker, const MoveDeps& deps,
                     worker::Scheduler& scheduler) {
  router.add(routes::kGetMove, [&, deps] { return describe_move(worker, deps, scheduler, {}); });
  router.add(routes::kChangeMove,
             [&, deps](const routes::MoveChange& change) -> Result<routes::Move> {
               std::string warning;
               TRY(apply_move_change(worker, change, warning));
               TRY(scheduler.begin(worker.name()));  // at once, since a user is waiting
               return describe_move(worker, deps, scheduler, warning);
             });
}

}  // namespace strata::app
