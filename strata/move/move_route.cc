// Handles /v1/move, and reports the options and files that the new server needs.
#include "strata/move/move_route.h"

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "strata/base/drive_list.h"

namespace strata::app {
namespace {

using migration::MoveStatus;
using migration::MoveWorker;

void describe_new_server(const MoveDeps& deps, const std::string& to, nlohmann::json& out) {
  const ServeOptions& options = deps.options;
  std::vector<std::string> words = {to.starts_with(kCephPrefix) ? "--store" : "--data", to};
  const migration::SkippedVolumes skipped = volumes_staying(to, options);
  if (options.rbd_pool_given && (skipped == migration::SkippedVolumes::kInCluster ||
                                 skipped == migration::SkippedVolumes::kAll)) {
    words.insert(words.end(), {"--rbd-pool", options.rbd_pool});
  }
  // These files are the operator's secrets, so they are never copied automatically.
  out["files"] = nlohmann::json::array();
  if (options.kms_key_file_given) {
    words.insert(words.end(), {"--kms-key-file", absolute_path(options.kms_key_file)});
    out["key_file"] = words.back();
  }
  for (const char* const name : {"google-accounts", "azure-token-key.pem"}) {
    const std::string path = io::join_path(absolute_path(options.data), name);
    if (deps.files.info(path).ok()) out["files"].push_back(path);
  }
  out["options"] = words;
  out["volumes"] = nlohmann::json::object();
  for (const volume::VolumeKey& volume : deps.catalog.keys())
    out["volumes"][volume.name] = volume.id;
}

ControlResponse show_move(const MoveWorker& worker, const MoveDeps& deps,
                          const worker::Scheduler& scheduler, const std::string& warning) {
  const Result<worker::WorkerStatus> shift = scheduler.show(worker.name());
  const MoveStatus status = worker.status();
  nlohmann::json body = {{"state", move_state_name(status.state)},
                         {"to", status.to},
                         {"error", status.error},
                         {"rows", status.rows},
                         {"removed", status.removed},
                         {"bytes", status.bytes},
                         {"passes", status.passes},
                         {"failures", status.failures},
                         {"interrupted", status.interrupted},
                         {"paused", shift.ok() && shift->state == worker::State::kPaused}};
  if (!warning.empty()) body["warning"] = warning;
  if (status.state == MoveStatus::State::kFinished) {
    describe_new_server(deps, status.to, body);
  }
  return {200, codec::dump_json(body)};
}

Status apply_move_action(MoveWorker& worker, const std::string& text, std::string& warning) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  if (request.contains("to")) {
    TRY_ASSIGN(const std::string to, codec::json_string(request, "to"));
    if (!request.contains("data_pool")) return worker.start(to, {});
    TRY_ASSIGN(const std::string data_pool, codec::json_string(request, "data_pool"));
    if (!to.starts_with(kCephPrefix) || to.substr(kCephPrefix.size()) == data_pool) {
      return Error(Code::kInvalidArgument, "--data-pool needs --to ceph:POOL with another pool");
    }
    return worker.start(to, data_pool);
  }
  TRY_ASSIGN(const std::string action, codec::json_string(request, "action"));
  if (action == "finish") return worker.finish();
  if (action != "cancel") return Error(Code::kInvalidArgument, "an action is finish or cancel");
  TRY_ASSIGN(warning, worker.cancel());
  return {};
}

}  // namespace

ControlRoute move_route(MoveWorker& worker, const MoveDeps& deps, worker::Scheduler& scheduler) {
  return [&worker, deps, &scheduler](const std::string& method, const std::string& path,
                                     const std::string& body) {
    std::string warning;
    if (method == "POST") {
      const Status applied = apply_move_action(worker, body, warning);
      if (!applied.ok()) return control_error(applied.error());
      // Wake the worker, since a user is waiting.
      const Status begun = scheduler.begin(worker.name());
      if (!begun.ok()) return control_error(begun.error());
    } else if (method != "GET") {
      return control_error(Error(Code::kUnsupported, path + " takes GET and POST"));
    }
    return show_move(worker, deps, scheduler, warning);
  };
}

}  // namespace strata::app
