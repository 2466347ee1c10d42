// Handles /v1/snapshots, with one function per action.
#include "strata/control/control_snapshots.h"

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/log.h"
#include "strata/control/control_volumes.h"
#include "strata/routes/snapshots.h"

namespace strata::app {
namespace {

using nlohmann::json;

// Ranges that one response lists.
constexpr size_t kRangesMax = 10'000;

struct SnapshotRouteDeps {
  snapshot::SnapshotService& snapshots;
  worker::Scheduler& scheduler;

  // Starts the worker now, unless an operator has paused it.
  void wake_worker(const char* worker) const {
    const Status begun = scheduler.begin(worker);
    if (!begun.ok() && begun.error().code != Code::kConflict) {
      log::warning("snapshot.worker", {{"worker", worker}, {"error", begun.error().message}});
    }
  }
};

Result<std::string> string_or(const json& request, const char* name, std::string otherwise) {
  if (!request.contains(name)) return otherwise;
  return codec::json_string(request, name);
}

Result<std::string> location_of(const json& request) {
  return string_or(request, "place", std::string(snapshot::kOwnLocation));
}

json snapshot_json(const snapshot::SnapshotInfo& info) {
  json out = {{"name", info.name},
              {"id", info.id},
              {"volume", info.volume_name},
              {"volume_id", info.volume_id},
              {"parent_id", info.parent_id},
              {"size_bytes", info.size_bytes},
              {"created_ms", info.created_ms},
              {"data_bytes", info.data_bytes},
              {"new_bytes", info.new_bytes}};
  add_encryption_json(out, info.data_key);
  return out;
}

using ActionResult = Result<ControlResponse>;

ActionResult job_begun(const Result<uint64_t>& job) {
  if (!job.ok()) return job.error();
  return ControlResponse{202, codec::dump_json({{"job", *job}})};
}

ActionResult handle_create(const SnapshotRouteDeps& deps, const json& request) {
  TRY_ASSIGN(const std::string volume, codec::json_string(request, "volume"));
  TRY_ASSIGN(const std::string name, string_or(request, "name", ""));
  TRY_ASSIGN(const std::string location, location_of(request));
  uint64_t rate = 0;
  if (request.contains("rate")) {
    TRY_ASSIGN(rate, codec::json_u64(request, "rate"));
  }
  TRY_ASSIGN(const bool full, codec::json_flag(request, "full"));
  TRY_ASSIGN(const bool urgent, codec::json_flag(request, "urgent"));
  return job_begun(
      deps.snapshots.create(volume, name, location, rate, {.full = full, .urgent = urgent}));
}

ActionResult handle_list(const SnapshotRouteDeps& deps, const json& request) {
  TRY_ASSIGN(const std::string location, location_of(request));
  TRY_ASSIGN(const auto all, deps.snapshots.list(location));
  json body;
  body["snapshots"] = json::array();
  for (const snapshot::SnapshotInfo& one : all) body["snapshots"].push_back(snapshot_json(one));
  return ControlResponse{200, codec::dump_json(body)};
}

ActionResult show(const SnapshotRouteDeps& deps, const json& request) {
  TRY_ASSIGN(const std::string name, codec::json_string(request, "name"));
  TRY_ASSIGN(const std::string location, location_of(request));
  TRY_ASSIGN(const auto info, deps.snapshots.show(name, location));
  return ControlResponse{200, codec::dump_json(snapshot_json(info))};
}

ActionResult remove(const SnapshotRouteDeps& deps, const json& request) {
  TRY_ASSIGN(const std::string name, codec::json_string(request, "name"));
  TRY_ASSIGN(const std::string location, location_of(request));
  TRY(deps.snapshots.remove(name, location));
  if (location == snapshot::kOwnLocation) deps.wake_worker("snapshot-gc");
  return ControlResponse{200, "{}"};
}

ActionResult diff(const SnapshotRouteDeps& deps, const json& request) {
  TRY_ASSIGN(const std::string from, codec::json_string(request, "from"));
  TRY_ASSIGN(const std::string to, codec::json_string(request, "to"));
  TRY_ASSIGN(const std::string location, location_of(request));
  TRY_ASSIGN(const auto ranges, deps.snapshots.diff(from, to, location));
  json body;
  uint64_t bytes = 0;
  body["ranges"] = json::array();
  for (const repository::ChangedRange& range : ranges) {
    bytes += range.length;
    if (body["ranges"].size() == kRangesMax) continue;
    body["ranges"].push_back({{"offset", range.offset}, {"length", range.length}});
  }
  body["changed_bytes"] = bytes;
  body["complete"] = ranges.size() <= kRangesMax;
  return ControlResponse{200, codec::dump_json(body)};
}

ActionResult restore(const SnapshotRouteDeps& deps, const json& request) {
  TRY_ASSIGN(const std::string name, codec::json_string(request, "name"));
  TRY_ASSIGN(const std::string volume, codec::json_string(request, "volume"));
  TRY_ASSIGN(const std::string location, location_of(request));
  snapshot::RestoreOptions options;
  if (request.contains("size_bytes")) {
    TRY_ASSIGN(options.size_bytes, codec::json_u64(request, "size_bytes"));
  }
  TRY_ASSIGN(const auto limits, limits_change(request));
  TRY_ASSIGN(options.provision, volume::apply_change({}, limits));
  TRY_ASSIGN(options.in_cluster, wants_ceph(request));
  TRY_ASSIGN(options.data_key, wanted_data_key(request, deps.snapshots.data_keys()));
  TRY_ASSIGN(const auto made, deps.snapshots.restore(name, location, volume, options));
  deps.wake_worker("hydration");
  return ControlResponse{201, codec::dump_json(volume_json(made))};
}

ActionResult handle_verify(const SnapshotRouteDeps& deps, const json& request) {
  TRY_ASSIGN(const std::string name, codec::json_string(request, "name"));
  TRY_ASSIGN(const std::string location, location_of(request));
  return job_begun(deps.snapshots.verify(name, location));
}

ActionResult collect(const SnapshotRouteDeps& deps, const json& request) {
  TRY_ASSIGN(const std::string location, location_of(request));
  TRY_ASSIGN(const bool forget_missing, codec::json_flag(request, "forget_missing"));
  return job_begun(deps.snapshots.collect(location, forget_missing));
}

ActionResult hydration(const SnapshotRouteDeps& deps, const json& /*request*/) {
  json body;
  body["volumes"] = json::array();
  for (const snapshot::HydrationInfo& one : deps.snapshots.hydrating()) {
    body["volumes"].push_back({{"volume", one.volume},
                               {"snapshot", one.snapshot},
                               {"place", one.location},
                               {"absent_bytes", one.absent_bytes},
                               {"total_bytes", one.total_bytes},
                               {"error", one.error}});
  }
  return ControlResponse{200, codec::dump_json(body)};
}

ActionResult job(const SnapshotRouteDeps& deps, const json& request) {
  TRY_ASSIGN(const uint64_t id, codec::json_u64(request, "job"));
  TRY_ASSIGN(const snapshot::JobStatus status, deps.snapshots.jobs().show(id));
  const json body = {{"job", status.id},
                     {"what", status.what},
                     {"ended", status.ended},
                     {"failed", status.failed},
                     {"message", status.message},
                     {"code", status.failed ? std::string(code_name(status.code)) : ""},
                     {"done_bytes", status.done_bytes},
                     {"total_bytes", status.total_bytes}};
  return ControlResponse{200, codec::dump_json(body)};
}

ActionResult cancel(const SnapshotRouteDeps& deps, const json& request) {
  TRY_ASSIGN(const uint64_t id, codec::json_u64(request, "job"));
  TRY(deps.snapshots.jobs().cancel(id));
  return ControlResponse{200, "{}"};
}

struct Action {
  std::string_view name;
  ActionResult (*handle)(const SnapshotRouteDeps& deps, const json& request);
};
constexpr Action kActions[] = {{"create", handle_create},
                               {"list", handle_list},
                               {"show", show},
                               {"delete", remove},
                               {"diff", diff},
                               {"restore", restore},
                               {"verify", handle_verify},
                               {"collect", collect},
                               {"hydration", hydration},
                               {"job", job},
                               {"cancel", cancel}};

ActionResult handle_snapshots(const SnapshotRouteDeps& deps, const std::string& body) {
  TRY_ASSIGN(const json request, codec::parse_json(body, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const std::string wanted, codec::json_string(request, "action"));
  for (const Action& action : kActions) {
    if (action.name == wanted) return action.handle(deps, request);
  }
  return Error(Code::kInvalidArgument, "there is no such action on snapshots");
}

}  // namespace

ControlRoute snapshots_route(snapshot::SnapshotService& snapshots, worker::Scheduler& scheduler) {
  return [deps = SnapshotRouteDeps{snapshots, scheduler}](
             const std::string& method, const std::string& path, const std::string& body) {
    if (path != kSnapshotsPath) {
      return control_error(Error(Code::kNotFound, "the control socket has no " + path));
    }
    if (method != "POST") return control_error(Error(Code::kUnsupported, path + " takes POST"));
    const ActionResult out = handle_snapshots(deps, body);
    return out.ok() ? *out : control_error(out.error());
  };
}

}  // namespace strata::app
