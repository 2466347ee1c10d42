// Converts the server's status to JSON, and that JSON to text.
#include "strata/control/server_status.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/gateway/faults/emulator.h"
#include "objstore/services/events/report.h"
#include "strata/base/time_text.h"
#include "strata/control/control_drives.h"
#include "strata/control/control_volumes.h"

namespace strata::app {
namespace {

// The member if it is there and of the wanted type, else an empty one.
nlohmann::json member(const nlohmann::json& object, const char* name, const nlohmann::json& empty) {
  const auto found = object.find(name);
  return found != object.end() && found->type() == empty.type() ? *found : empty;
}

nlohmann::json cluster_json(const store::ClusterStatus& cluster) {
  return {{"name", cluster.name},
          {"serves", cluster.serves},
          {"state", cluster.state},
          {"findings", cluster.findings},
          {"drives", cluster.drives},
          {"drives_up", cluster.drives_up},
          {"stored_bytes", cluster.stored_bytes},
          {"available_bytes", cluster.available_bytes},
          {"gateways", cluster.servers}};
}

std::string cluster_text(const nlohmann::json& cluster) {
  const std::string findings = cluster.value("findings", "");
  const auto available =
      cluster.value("available_bytes", uint64_t{0});  // 0: full, or not known yet
  return fmt::format(
      "cluster\n"
      "  {}  {}{}{}\n"
      "  drives       {} of {} up\n"
      "  space        {} stored{}\n"
      "  gateways     {}\n",
      cluster.value("name", ""), cluster.value("state", ""), findings.empty() ? "" : ": ", findings,
      cluster.value("drives_up", uint64_t{0}), cluster.value("drives", uint64_t{0}),
      format_size(cluster.value("stored_bytes", uint64_t{0})),
      available == 0 ? "" : ", " + format_size(available) + " free",
      cluster.value("gateways", uint64_t{0}));
}

}  // namespace

std::string engine_description(const ring::EngineInUse& io) {
  return fmt::format("{} ({})", ring::engine_name(io.engine), io.reason);
}

std::string_view durability_description(const store::StoreStatus& store) noexcept {
  if (store.cluster) return "strict: a success is flushed to the drives of the Ceph cluster";
  return store.relaxed ? "relaxed: a success is in the logs of the drives, and flushed within 1 s; "
                         "a power cut may take what is not flushed yet"
                       : "strict: a success is flushed to the drives";
}

nlohmann::json status_json(const ServerStatus& status) {
  nlohmann::json out = {
      {"version", status.version},
      {"pid", status.process_id},
      {"data", status.data},
      {"resident_bytes", status.resident_bytes},
      {"memory",
       {{"limit_bytes", status.memory_limit_bytes},
        {"used_bytes", status.memory_used_bytes},
        {"requests_bytes", status.memory_requests_bytes}}},
      {"ready_ms", status.ready_ms},
      {"uptime_ms", status.uptime_ms},
      {"durability", status.durability},
      {"nbd_tls", status.nbd_tls},
      {"io", {{"engine", ring::engine_name(status.io.engine)}, {"reason", status.io.reason}}},
      {"connections", {{"http", status.http_connections}, {"nbd", status.nbd_connections}}},
      {"store",
       {{"replicas", status.store.replicas},
        {"write_quorum", status.store.write_quorum},
        {"drives_in_service", status.store.drives_in_service()},
        {"corrupt_found", status.store.corrupt_found},
        {"corrupt_healed", status.store.corrupt_healed},
        {"hedged_reads", status.store.hedged_reads}}}};
  if (!status.testing.empty()) out["testing"] = status.testing;
  if (status.clock_offset_seconds > 0) out["clock_offset_seconds"] = status.clock_offset_seconds;
  if (status.store.cluster) out["store"]["cluster"] = cluster_json(*status.store.cluster);
  nlohmann::json& drives = out["store"]["drives"] = nlohmann::json::array();
  for (const store::DriveStatus& drive : status.store.drives) drives.push_back(drive_json(drive));
  nlohmann::json& volumes = out["volumes"] = nlohmann::json::array();
  for (const volume::VolumeInfo& volume : status.volumes) {
    volumes.push_back(codec::write_json(describe_volume(volume)));
    if (status.store.cluster) volumes.back()["local"] = !volume.in_cluster;
  }
  out["warnings"] = status.warnings;
  nlohmann::json& listeners = out["listeners"] = nlohmann::json::object();
  for (const ListenerStatus& listener : status.listeners) {
    listeners[listener.api] = listener.address;
    // JSON holds Unicode only, and a path may be anything.
    if (listener.api == "nbd_socket") {
      out["nbd_socket_encoded"] = codec::uri_encode(listener.address, false);
    }
  }
  return out;
}

std::string status_text(const nlohmann::json& status) {
  const nlohmann::json store = member(status, "store", nlohmann::json::object());
  const nlohmann::json memory = member(status, "memory", nlohmann::json::object());
  const nlohmann::json connections = member(status, "connections", nlohmann::json::object());
  const nlohmann::json io = member(status, "io", nlohmann::json::object());
  std::string out = fmt::format(
      "strata {} on {}\n"
      "  process      {}\n"
      "  memory       {} resident of {} allowed, {} held for requests\n"
      "  ready after  {} ms\n"
      "  up for       {}\n"
      "  I/O          {} ({})\n"
      "  durability   {}\n"
      "  replicas     {}, of which {} must confirm a write\n"
      "  corruption   {} found, {} healed\n"
      "  connections  {} HTTP, {} NBD\n",
      status.value("version", ""), status.value("data", ""), status.value("pid", int64_t{0}),
      format_size(status.value("resident_bytes", uint64_t{0})),
      format_size(memory.value("limit_bytes", uint64_t{0})),
      format_size(memory.value("requests_bytes", uint64_t{0})),
      status.value("ready_ms", int64_t{0}), duration_text(status.value("uptime_ms", int64_t{0})),
      io.value("engine", ""), io.value("reason", ""), status.value("durability", ""),
      store.value("replicas", 0U), store.value("write_quorum", 0U),
      store.value("corrupt_found", uint64_t{0}), store.value("corrupt_healed", uint64_t{0}),
      connections.value("http", int64_t{0}), connections.value("nbd", int64_t{0}));
  if (status.contains("testing")) out += "  testing      " + status.value("testing", "") + "\n";
  if (const auto ahead = status.value("clock_offset_seconds", int64_t{0}); ahead > 0) {
    out += "  clock        " + duration_text(ahead * 1000) + " ahead of the real time\n";
  }
  out += "listeners\n";
  const nlohmann::json listeners = member(status, "listeners", nlohmann::json::object());
  for (const auto& [api, address] : listeners.items()) {
    out += fmt::format("  {:<11}  {}\n", api, address.get<std::string>());
  }
  const nlohmann::json cluster = member(store, "cluster", nlohmann::json::object());
  out += cluster.empty() ? "drives\n" : cluster_text(cluster);
  for (const nlohmann::json& drive : member(store, "drives", nlohmann::json::array())) {
    const auto capacity = drive.value("capacity_bytes", uint64_t{0});
    out += fmt::format("  {}  {}", drive.value("path", ""), drive.value("state", ""));
    out += capacity == 0 ? "\n"
                         : fmt::format(", {} of {} free\n",
                                       format_size(drive.value("available_bytes", uint64_t{0})),
                                       format_size(capacity));
  }
  const nlohmann::json volumes = member(status, "volumes", nlohmann::json::array());
  out += volumes.empty() ? "volumes  none\n" : "volumes\n";
  for (const nlohmann::json& volume : volumes) {
    out += fmt::format("  {:<11}  {}, {} allocated, clients: {}{}{}\n", volume.value("name", ""),
                       format_size(volume.value("size_bytes", uint64_t{0})),
                       format_size(volume.value("allocated_bytes", uint64_t{0})),
                       volume.value("clients", 0U),
                       volume.value("local", false) ? ", local: only this server has it" : "",
                       problem_suffix(volume));
  }
  out += events::events_status_text(status);
  const auto emulation = codec::read_json<faults::EmulationStatus>(status);
  if (emulation.ok()) out += faults::emulation_text(*emulation);
  for (const nlohmann::json& warning : member(status, "warnings", nlohmann::json::array())) {
    out += fmt::format("warning: {}\n", warning.get<std::string>());
  }
  return out;
}

std::string problem_suffix(const nlohmann::json& volume) {
  if (!volume.contains("problem")) return {};
  return fmt::format("  {}: {}", volume.value("state", ""), volume.value("problem", ""));
}

}  // namespace strata::app
