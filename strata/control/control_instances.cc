// Handles /v1/instances: list, register and remove machines.
#include "strata/control/control_instances.h"

#include <algorithm>
#include <cstring>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"

namespace strata::app {
namespace {

nlohmann::json shown_instance(const exports::Instance& one, const exports::Instances& instances,
                              const std::vector<volume::VolumeKey>& volumes) {
  nlohmann::json out = {{"id", one.id},
                        {"name", one.name},
                        {"account", one.account},
                        {"address", one.address},
                        {"registered_ms", one.registered_ms},
                        {"volumes", nlohmann::json::array()}};
  for (const exports::Reservation& kept : instances.reservations()) {
    const auto found = std::ranges::find(volumes, kept.volume, &volume::VolumeKey::id);
    if (kept.instance == one.id && found != volumes.end()) out["volumes"].push_back(found->name);
  }
  return out;
}

Result<exports::Instance> add_instance(exports::Instances& instances, const std::string& owner,
                                       const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const std::string name, codec::json_string(request, "name"));
  std::optional<std::string> address;
  if (request.contains("address")) {
    TRY_ASSIGN(address, codec::json_string(request, "address"));
  }
  return instances.add(owner, name, address);
}

Status end_instance(exports::Instances& instances, const volume::Catalog& volumes,
                    const std::string& owner, const std::string& name) {
  const std::vector<exports::Instance> all = instances.list();
  const auto found = std::ranges::find_if(all, [&](const exports::Instance& one) {
    return one.id == name || (one.name == name && one.account == owner);
  });
  if (found == all.end()) return Error(Code::kNotFound, "there is no instance " + name);
  return instances.remove(found->id, volumes);
}

}  // namespace

ControlRoute instances_route(exports::Instances& instances, const volume::Catalog& volumes,
                             std::string owner) {
  return [&instances, &volumes, owner = std::move(owner)](
             const std::string& method, const std::string& path, const std::string& body) {
    const std::string rest = path.substr(std::strlen(kInstancesPath));
    if (const Status fresh = instances.refresh(); !fresh.ok()) return control_error(fresh.error());
    if (instances.is_shared()) (void)volumes.catch_up(volume::kClusterShortTimeout);
    const std::vector<volume::VolumeKey> all = volumes.keys();
    if (rest.empty() && method == "GET") {
      nlohmann::json out;
      out["instances"] = nlohmann::json::array();
      for (const exports::Instance& one : instances.list()) {
        out["instances"].push_back(shown_instance(one, instances, all));
      }
      return ControlResponse{200, codec::dump_json(out)};
    }
    if (rest.empty() && method == "POST") {
      const auto made = add_instance(instances, owner, body);
      if (!made.ok()) return control_error(made.error());
      return ControlResponse{201, codec::dump_json(shown_instance(*made, instances, all))};
    }
    if (!rest.empty() && method == "DELETE") {
      const Status ended = end_instance(instances, volumes, owner, rest.substr(1));
      return ended.ok() ? ControlResponse{200, "{}"} : control_error(ended.error());
    }
    return control_error(
        Error(Code::kUnsupported, "instances take GET and POST, and one of them DELETE"));
  };
}

}  // namespace strata::app
