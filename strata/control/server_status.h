// ServerStatus: the running server's state, rendered as JSON or text for `strata status`.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/volume/catalog.h"
#include "common/runtime/ring/engine.h"
#include "objstore/store/store.h"

namespace strata::app {

struct ListenerStatus {
  std::string api;      // "s3", "admin", "nbd", "nbd_socket", "control"
  std::string address;  // HOST:PORT or a path
};

struct ServerStatus {
  std::string version;
  int64_t process_id = 0;
  std::string data;
  uint64_t resident_bytes = 0;
  uint64_t memory_limit_bytes = 0;     // --memory
  uint64_t memory_used_bytes = 0;      // of it, now: resident without mapped files
  uint64_t memory_requests_bytes = 0;  // held for requests in flight
  int64_t ready_ms = 0;                // from the start of the program until it served
  int64_t uptime_ms = 0;
  int64_t clock_offset_seconds = 0;  // how far the clock was advanced; 0 is left out of the JSON
  ring::EngineInUse io;
  std::string durability;  // the guarantee for acknowledged writes
  std::string testing;     // what --testing allows; empty: off, and left out of the JSON
  store::StoreStatus store;
  std::vector<volume::VolumeInfo> volumes;
  std::vector<ListenerStatus> listeners;
  std::string nbd_tls;  // of NBD over TCP: "off", "optional", "required"
  int64_t http_connections = 0;
  uint32_t nbd_connections = 0;
  std::vector<std::string> warnings;  // about the data folder, from the start
};

// "threads (why)".
[[nodiscard]] std::string engine_description(const ring::EngineInUse& io);
// Describes the guarantee for acknowledged writes; begins with "strict" or "relaxed".
[[nodiscard]] std::string_view durability_description(const store::StoreStatus& store) noexcept;

// Members: version, pid, data, resident_bytes, "memory": {limit_bytes, used_bytes, requests_bytes},
// ready_ms, uptime_ms, durability, connections, nbd_tls, nbd_socket_encoded (the path,
// percent-encoded), "io": {engine, reason}, "listeners": {api: address}, "store": {replicas,
// write_quorum, ..., "drives": [...]}, "volumes": [...] and "warnings": [...]. Listeners that are
// off are left out.
[[nodiscard]] nlohmann::json status_json(const ServerStatus& status);
// For people, from the JSON that the server sent; members that are missing show as empty.
[[nodiscard]] std::string status_text(const nlohmann::json& status);
// What ends the line of a volume in a listing: "  failed: why", or nothing if it is ok.
[[nodiscard]] std::string problem_suffix(const nlohmann::json& volume);

}  // namespace strata::app
