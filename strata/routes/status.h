// The control API's routes for the server's status and health.
#pragma once

#include "common/gateway/faults/emulator.h"
#include "common/gateway/route.h"
#include "objstore/services/events/dispatcher.h"
#include "objstore/store/store.h"
#include "strata/routes/volumes.h"

namespace strata::app::routes {

struct Readiness {
  bool ready = false;
  std::string why;                               // for people
  bool readable = ready;                         // whether reads can succeed
  std::vector<std::string> drives_away = {};     // a line for each that is not in use, and why
  std::vector<std::string> volumes_failed = {};  // a line for each; they do not affect `ready`
  JSON_FIELDS(Readiness, ready, named("state", why), drives_away, volumes_failed)
};

struct StoreSummary : store::StoreStatus {
  uint32_t in_service = 0;
  JSON_FIELDS(StoreSummary, replicas, write_quorum, named("drives_in_service", in_service),
              corrupt_found, corrupt_healed, hedged_reads, cluster, drives)
};

struct ServerStatus {
  std::string version;
  int64_t pid = 0;
  std::string data;
  uint64_t resident_bytes = 0;
  struct MemoryUse {
    uint64_t limit_bytes = 0;     // --memory
    uint64_t used_bytes = 0;      // of it, now: resident without mapped files
    uint64_t requests_bytes = 0;  // held for requests in flight
    JSON_FIELDS(MemoryUse, limit_bytes, used_bytes, requests_bytes)
  } memory;
  int64_t ready_ms = 0;  // from the start of the program until it served
  int64_t uptime_ms = 0;
  int64_t clock_offset_seconds = 0;  // how far the clock was advanced
  struct IoEngine {
    std::string engine;
    std::string reason;
    JSON_FIELDS(IoEngine, engine, reason)
  } io;
  std::string durability;  // the guarantee for acknowledged writes
  std::string testing;     // what --testing allows
  StoreSummary store;
  std::vector<Volume> volumes;
  // HOST:PORT or a path for each that is on: "s3", "admin", "nbd", "nbd_socket", "control" ...
  std::map<std::string, std::string> listeners;
  std::string nbd_socket_encoded;  // percent-encoded, since JSON holds only Unicode
  std::string nbd_tls;             // of NBD over TCP: "off", "optional", "required"
  struct Connections {
    int64_t http = 0;
    int64_t nbd = 0;
    JSON_FIELDS(Connections, http, nbd)
  } connections;
  events::DispatcherState events;
  faults::EmulationStatus emulation;
  std::vector<std::string> warnings;
  JSON_FIELDS(ServerStatus, version, pid, data, resident_bytes, memory, ready_ms, uptime_ms,
              omit_empty(clock_offset_seconds), io, durability, omit_empty(testing), store, volumes,
              listeners, omit_empty(nbd_socket_encoded), nbd_tls, connections, events,
              flat(emulation), warnings)
};

inline constexpr gateway::Route<gateway::Empty, ServerStatus> kGetStatus{
    {"getStatus", "GET", "/v1/status", "Show the server, its drives, volumes and listeners"}};
inline constexpr gateway::Route<gateway::Empty, Readiness> kGetHealth{
    {"getHealth", "GET", "/v1/health", "Show whether the server is ready"}};

}  // namespace strata::app::routes
