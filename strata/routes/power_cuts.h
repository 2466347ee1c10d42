// The control API's routes for power cuts. docs/reference/layers.md explains the members.
#pragma once

#include "blockdev/export/registry/power_cuts.h"
#include "common/gateway/route.h"

namespace strata::app::routes {

struct NewPowerCut {
  std::string name;
  std::vector<std::string> with;  // more volumes
  std::optional<layers::Keep> keep;
  std::optional<uint64_t> seed;  // absent: a new one
  std::optional<uint32_t> sector_bytes;
  std::optional<uint64_t> at_write;
  std::optional<uint64_t> at_flush;
  bool operator==(const NewPowerCut&) const = default;
  JSON_FIELDS(NewPowerCut, required(name), with, keep, seed, sector_bytes, at_write, at_flush)
};

struct LostWrite : layers::LostWrite {
  std::string op_name;
  JSON_FIELDS(LostWrite, named("op", op_name), offset, length, kept_bytes)
};

// Until the cut is done, it has only the name.
struct CutVolume {
  std::string name;
  std::optional<uint64_t> kept{};
  std::optional<uint64_t> torn{};
  std::optional<uint64_t> dropped{};
  std::optional<uint64_t> lost_bytes{};
  std::optional<uint64_t> written_back{};
  std::optional<std::vector<LostWrite>> lost{};
  std::optional<std::vector<std::string>> attachments{};
  std::string problem{};
  JSON_FIELDS(CutVolume, name, kept, torn, dropped, lost_bytes, written_back, lost, attachments,
              omit_empty(problem))
};

struct PowerCut {
  exports::CutRecord::State state{};
  layers::SurvivalRule rule;
  layers::CutTrigger trigger;
  std::vector<CutVolume> volumes{};
  JSON_FIELDS(PowerCut, state, rule.keep, rule.seed, rule.sector_bytes,
              omit_empty(trigger.at_write), omit_empty(trigger.at_flush), volumes)
};

inline constexpr gateway::Route<NewPowerCut, PowerCut> kCutPower{
    {"cutPower", "POST", "/v1/volumes/{name}/power-cut", "Cut the power, or arm a cut",
     gateway::Channel::kNetwork, 200, codec::UnknownMembers::kRefuse}};
inline constexpr gateway::Route<gateway::Named, PowerCut> kGetPowerCut{
    {"getPowerCut", "GET", kCutPower.info.path, "Show the latest cut", gateway::Channel::kNetwork}};
inline constexpr gateway::Route<gateway::Named, PowerCut> kCancelPowerCut{
    {"cancelPowerCut", "DELETE", kCutPower.info.path, "Cancel a cut", gateway::Channel::kNetwork}};

}  // namespace strata::app::routes
