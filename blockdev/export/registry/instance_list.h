// InstanceList: the stored format of the instances (machines that volumes are attached to) and
// their volume reservations:
//
//   {"version": 1,
//    "instances": [{"id": "i-0123...", "name": "node1", "account": "000000000001",
//                   "address": "10.0.0.7", "registered_ms": 1766534400000}],
//    "volumes": [{"id": "0123...", "instance": "i-0123...", "device": "/dev/sdf",
//                 "since_ms": 1766534400000}]}
//
// Optional members: docs/internals/volume-format.md.
//
// Thread rule: plain data.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/codec/json_fields.h"
#include "common/base/result.h"

namespace strata::exports {

inline constexpr const char* kInstancesName = "instances.json";  // as a file, and as an object
inline constexpr size_t kInstancesMax = 1000;
inline constexpr size_t kInstanceNameMax = 253;  // as of a host in DNS
inline constexpr size_t kHostsMax = 256;
inline constexpr size_t kHostOrdersMax = 256;
inline constexpr size_t kInstanceListBytesMax = 4 * kMiB;
inline constexpr std::string_view kInstancePrefix = "i-";

enum class InstanceState : uint8_t { kPending, kRunning, kStopped, kShuttingDown, kTerminated };
JSON_NAMES(InstanceState, "pending", "running", "stopped", "shutting-down", "terminated")

// Attributes of an instance created by RunInstances. Volumes attach to it, but no machine runs.
struct Launch {
  std::string reservation;  // "r-...", the same for all of one call
  uint64_t index = 0;       // the launch index within that call
  std::string image;
  std::string type;
  std::string architecture;
  std::string root_device;
  std::string key_name;
  std::string subnet;
  std::string token;    // ClientToken; empty: none
  std::string request;  // digest of the request that used the token
  std::string zone;     // "us-east-1b"
  InstanceState state = InstanceState::kPending;
  int64_t changed_ms = 0;  // when it got that state
  bool no_termination = false;
  bool no_stop = false;
  JSON_FIELDS(Launch, required(reservation), required(index), required(image), required(type),
              required(architecture), required(root_device), required(key_name), required(subnet),
              required(token), required(request), required(zone), required(state),
              required(changed_ms), no_termination, no_stop)
};

struct Instance {
  std::string id;  // "i-" and 17 hexadecimal digits
  std::string name;
  std::string account;
  std::string address;  // of its NBD connections; empty: any
  int64_t registered_ms = 0;
  std::map<std::string, std::string, std::less<>> tags = {};
  std::optional<Launch> launch = {};

  [[nodiscard]] bool is_terminated() const noexcept {
    return launch && launch->state == InstanceState::kTerminated;
  }
  JSON_FIELDS(Instance, required(id), required(name), required(account), required(address),
              required(registered_ms), omit_empty(tags), launch)
};

// A volume that is reserved for an instance.
struct Reservation {
  std::string volume;  // VolumeInfo::id
  std::string instance;
  std::string device;  // as the instance calls it
  int64_t since_ms = 0;
  bool ends_with_instance = false;
  bool read_only = false;
  // With peers: the server whose data folder has the volume; empty if it is in the cluster.
  std::string server = {};
  JSON_FIELDS(Reservation, required(named("id", volume)), required(instance), required(device),
              required(since_ms), omit_empty(ends_with_instance), omit_empty(read_only),
              omit_empty(server))
};

// The host machine of a server that shares the list with peers.
struct Host {
  std::string server;  // its id
  std::string name;
  std::string architecture;
  int64_t booted_ms = 0;

  // The server's id has 16 digits, an instance's 17.
  [[nodiscard]] std::string instance() const { return "i-0" + server; }
  JSON_FIELDS(Host, required(server), required(name), required(architecture), required(booted_ms))
};

// Asks another server to attach a volume to its host, or to detach it.
struct HostOrder {
  enum class State : uint8_t { kOpen, kTaken, kDone };
  std::string id;
  std::string server;
  std::string account;
  std::string volume;  // "vol-..."
  std::string device;  // empty: it is to be detached
  std::string link;
  bool read_only = false;
  int64_t given_ms = 0;
  State state = State::kOpen;
  std::string reason = {};   // of the error, if it is done and has failed
  std::string problem = {};  // its message
};

struct InstanceList {
  std::vector<Instance> instances;  // by id
  std::vector<Reservation> reservations;
  // The rest is empty unless servers share the list.
  uint64_t revision = 0;    // counts its changes
  std::vector<Host> hosts;  // in order of registration
  std::vector<HostOrder> orders;
  std::vector<std::string> merged;  // servers whose local list is merged but not yet deleted
};

// kTooLarge if the result would be too large to read back.
[[nodiscard]] Result<std::string> encode_instance_list(const InstanceList& list);
[[nodiscard]] Result<InstanceList> decode_instance_list(Bytes text);

// Letters, digits, '.', '_' and '-'.
[[nodiscard]] Status check_instance_name(const std::string& name);

}  // namespace strata::exports
