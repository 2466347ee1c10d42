#include "strata/move/move_route.h"

#include <nlohmann/json.hpp>

#include "common/codec/json.h"

namespace strata::roof {
namespace {

ControlAnswer show_move(const MoveWorker& worker, const worker::Crew& crew) {
  const Result<worker::WorkerStatus> shift = crew.show(worker.name());
  const MoveStatus status = worker.status();
  const nlohmann::json body = {{"state", move_state_name(status.state)},
                               {"to", status.to},
                               {"error", status.error},
                               {"rows", status.rows},
                               {"removed", status.removed},
                               {"bytes", status.bytes},
                               {"passes", status.passes},
                               {"failures", status.failures},
                               {"paused", shift.ok() && shift->state == worker::State::kPaused}};
  return {200, codec::dump_json(body)};
}

Status tell_move(MoveWorker& worker, const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  if (request.contains("to")) {
    TRY_ASSIGN(const std::string to, codec::json_string(request, "to"));
    return worker.start(to);
  }
  TRY_ASSIGN(const std::string action, codec::json_string(request, "action"));
  if (action == "finish") return worker.finish();
  if (action == "cancel") return worker.cancel();
  return Error(Code::kInvalidArgument, "an action is finish or cancel");
}

}  // namespace

ControlRoute move_route(MoveWorker& worker, worker::Crew& crew) {
  return [&worker, &crew](const std::string& method, const std::string& path,
                          const std::string& body) {
    if (method == "POST") {
      const Status told = tell_move(worker, body);
      if (!told.ok()) return control_error(told.error());
      // Somebody waits for it now.
      const Status begun = crew.begin(worker.name());
      if (!begun.ok()) return control_error(begun.error());
    } else if (method != "GET") {
      return control_error(Error(Code::kUnsupported, path + " takes GET and POST"));
    }
    return show_move(worker, crew);
  };
}

}  // namespace strata::roof
