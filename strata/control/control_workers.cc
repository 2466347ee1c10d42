// Handles /v1/workers, and renders a worker's status as JSON.
#include "strata/control/control_workers.h"

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"

namespace strata::app {
namespace {

ControlResponse list_workers(const worker::Scheduler& scheduler) {
  nlohmann::json body;
  nlohmann::json& workers = body["workers"] = nlohmann::json::array();
  for (const worker::WorkerStatus& status : scheduler.list())
    workers.push_back(worker_json(status));
  return {200, codec::dump_json(body)};
}

ControlResponse show_worker(const worker::Scheduler& scheduler, const std::string& name) {
  const Result<worker::WorkerStatus> status = scheduler.show(name);
  if (!status.ok()) return control_error(status.error());
  return {200, codec::dump_json(worker_json(*status))};
}

Status apply_worker_action(worker::Scheduler& scheduler, const std::string& name,
                           const std::string& body) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(body, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const std::string action, codec::json_string(request, "action"));
  if (action == "start") return scheduler.begin(name);
  if (action == "pause") return scheduler.pause(name);
  if (action == "resume") return scheduler.resume(name);
  if (action == "rate") {
    if (!request.contains("rate")) return scheduler.set_rate(name, std::nullopt);
    TRY_ASSIGN(const uint64_t rate, codec::json_u64(request, "rate"));
    return scheduler.set_rate(name, rate);
  }
  return Error(Code::kInvalidArgument, "an action is start, pause, resume or rate");
}

}  // namespace

nlohmann::json worker_json(const worker::WorkerStatus& status) {
  const worker::Progress& progress = status.progress;
  nlohmann::json out = {{"name", status.name},
                        {"purpose", status.purpose},
                        {"state", std::string(worker::state_name(status.state))},
                        {"rate", status.rate},
                        {"rate_is_default", status.rate_is_default},
                        {"bytes", status.bytes},
                        {"failures", status.failures},
                        {"reason", status.reason},
                        {"next_ms", nullptr},
                        {"progress",
                         {{"done", progress.done},
                          {"total", progress.total},
                          {"unit", progress.unit},
                          {"findings", progress.findings},
                          {"pass_started_ms", progress.pass_started_ms},
                          {"pass_finished_ms", progress.pass_finished_ms},
                          {"note", progress.note}}}};
  if (status.next) out["next_ms"] = status.next->count();
  return out;
}

ControlRoute workers_route(worker::Scheduler& scheduler) {
  return [&scheduler](const std::string& method, const std::string& path, const std::string& body) {
    const std::string below = path.substr(std::string_view(kWorkersPath).size());
    if (below.empty() && method == "GET") return list_workers(scheduler);
    if (below.empty()) return control_error(Error(Code::kUnsupported, path + " takes GET"));
    const std::string name = below.substr(1);
    if (method == "POST") {
      const Status applied = apply_worker_action(scheduler, name, body);
      return applied.ok() ? show_worker(scheduler, name) : control_error(applied.error());
    }
    if (method == "GET") return show_worker(scheduler, name);
    return control_error(Error(Code::kUnsupported, "a worker takes GET and POST"));
  };
}

}  // namespace strata::app
