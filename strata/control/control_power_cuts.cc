// Handles /v1/volumes/NAME/power-cut.
#include <fmt/format.h>

#include "common/base/random.h"
#include "strata/control/control_volumes.h"
#include "strata/routes/power_cuts.h"

namespace strata::app {
namespace {

using CutResponse = Result<routes::PowerCut>;

const char* write_op_name(device::Op op) {
  if (op == device::Op::kTrim) return "trim";
  return op == device::Op::kWrite ? "write" : "write-zeroes";
}

CutResponse cut_response(const Result<exports::CutRecord>& cut) {
  if (!cut.ok()) return cut.error();
  routes::PowerCut out{cut->state, cut->request.rule, cut->request.trigger};
  for (const auto& [name, report, problem, attachments] : cut->volumes) {
    std::vector<routes::LostWrite> lost;
    lost.reserve(report.lost.size());
    for (const layers::LostWrite& one : report.lost) lost.push_back({one, write_op_name(one.op)});
    out.volumes.push_back({name, report.kept, report.torn, report.dropped, report.lost_bytes,
                           report.written_back, std::move(lost), attachments, problem});
  }
  if (cut->state == exports::CutRecord::State::kDone) return out;
  for (const std::string& name : cut->request.volumes) out.volumes.push_back({name});
  return out;
}

Status check_can_tear(const volume::Catalog& catalog, const std::string& name, uint32_t at_bytes) {
  if (at_bytes == volume::kLargeSectorBytes) return {};
  TRY_ASSIGN(const volume::VolumeInfo info, catalog.show(name));
  if (info.provision.sector_bytes <= at_bytes) return {};
  return Error(Code::kInvalidArgument,
               fmt::format("the volume '{}' has sectors of {} bytes, so no write tears at {}", name,
                           info.provision.sector_bytes, at_bytes));
}

CutResponse handle_cut(const volume::Catalog& catalog, exports::PowerCuts& cuts,
                       const routes::NewPowerCut& request, gateway::Channel channel) {
  if (request.at_write == 0U || request.at_flush == 0U) {
    return Error(Code::kInvalidArgument, "writes and flushes are counted from 1");
  }
  if (request.with.size() >= volume::kVolumesMax) {
    return Error(Code::kInvalidArgument, "a power cut cannot have so many volumes");
  }
  exports::CutRequest cut{.volumes = request.with};
  cut.volumes.insert(cut.volumes.begin(), request.name);
  cut.rule.keep = request.keep.value_or(cut.rule.keep);
  cut.rule.seed = request.seed.value_or(SystemRandom().below(1'000'000'000));
  cut.rule.sector_bytes = request.sector_bytes.value_or(cut.rule.sector_bytes);
  cut.trigger = {request.at_write.value_or(0), request.at_flush.value_or(0)};
  TRY(layers::check_sector_bytes(cut.rule.sector_bytes));
  TRY(refresh_volume(catalog, request.name));
  if (!request.with.empty()) (void)catalog.catch_up(volume::kClusterShortTimeout);
  for (const std::string& name : cut.volumes) {
    TRY(check_volume_access(catalog, name, channel));
    TRY(check_can_tear(catalog, name, cut.rule.sector_bytes));
  }
  return cut_response(cuts.cut(cut));
}

}  // namespace

void add_power_cut_routes(gateway::Router& router, const volume::Catalog& catalog,
                          exports::PowerCuts& cuts) {
  router.add(routes::kCutPower, std::bind_front(handle_cut, std::ref(catalog), std::ref(cuts)));
  router.add(routes::kGetPowerCut, [&](const gateway::Named& request) -> CutResponse {
    TRY(refresh_volume(catalog, request.name));
    return cut_response(cuts.latest(request.name));
  });
  router.add(routes::kCancelPowerCut,
             [&](const gateway::Named& request, gateway::Channel channel) -> CutResponse {
               TRY(refresh_volume(catalog, request.name));
               TRY(check_volume_access(catalog, request.name, channel));
               cuts.cancel(request.name);
               return cut_response(cuts.latest(request.name));
             });
}

}  // namespace strata::app
