// JSON encoding and decoding of InstanceList.
#include "blockdev/export/registry/instance_list.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"

namespace strata::exports {
namespace {

constexpr uint64_t kInstancesVersion = 1;
constexpr size_t kReservationsMax = 8192;
// Space that client-supplied data may not use, so that volumes can still be attached.
constexpr size_t kReservationsBytes = 512 * kKiB;

// By InstanceState.
constexpr std::array<std::string_view, 5> kInstanceStateNames = {"pending", "running", "stopped",
                                                                 "shutting-down", "terminated"};
constexpr std::pair<const char*, std::string Launch::*> kLaunchTexts[] = {
    {"reservation", &Launch::reservation},
    {"image", &Launch::image},
    {"type", &Launch::type},
    {"architecture", &Launch::architecture},
    {"root_device", &Launch::root_device},
    {"key_name", &Launch::key_name},
    {"subnet", &Launch::subnet},
    {"token", &Launch::token},
    {"request", &Launch::request},
    {"zone", &Launch::zone}};
constexpr std::pair<const char*, std::string HostOrder::*> kOrderTexts[] = {
    {"id", &HostOrder::id},           {"server", &HostOrder::server},
    {"account", &HostOrder::account}, {"volume", &HostOrder::volume},
    {"device", &HostOrder::device},   {"link", &HostOrder::link},
    {"reason", &HostOrder::reason},   {"problem", &HostOrder::problem}};

nlohmann::json launch_json(const Launch& one) {
  nlohmann::json out = {{"index", one.index},
                        {"state", kInstanceStateNames.at(static_cast<size_t>(one.state))},
                        {"changed_ms", one.changed_ms},
                        {"no_termination", one.no_termination},
                        {"no_stop", one.no_stop}};
  for (const auto& [name, member] : kLaunchTexts) out[name] = one.*member;
  return out;
}

nlohmann::json instance_json(const Instance& one) {
  nlohmann::json out = {{"id", one.id},
                        {"name", one.name},
                        {"account", one.account},
                        {"address", one.address},
                        {"registered_ms", one.registered_ms}};
  if (!one.tags.empty()) out["tags"] = one.tags;
  if (one.launch) out["launch"] = launch_json(*one.launch);
  return out;
}

nlohmann::json reservation_json(const Reservation& one) {
  nlohmann::json out = {{"id", one.volume},
                        {"instance", one.instance},
                        {"device", one.device},
                        {"since_ms", one.since_ms}};
  if (one.ends_with_instance) out["ends_with_instance"] = true;
  if (one.read_only) out["read_only"] = true;
  if (!one.server.empty()) out["server"] = one.server;
  return out;
}

Result<Launch> launch_from(const nlohmann::json& in) {
  Launch out;
  for (const auto& [name, member] : kLaunchTexts) {
    TRY_ASSIGN(out.*member, codec::json_string(in, name));
  }
  TRY_ASSIGN(out.index, codec::json_u64(in, "index"));
  TRY_ASSIGN(const uint64_t when, codec::json_u64(in, "changed_ms"));
  out.changed_ms = static_cast<int64_t>(when);
  TRY_ASSIGN(out.no_termination, codec::json_flag(in, "no_termination"));
  TRY_ASSIGN(out.no_stop, codec::json_flag(in, "no_stop"));
  TRY_ASSIGN(const std::string state, codec::json_string(in, "state"));
  const auto* const word = std::ranges::find(kInstanceStateNames, state);
  if (word == kInstanceStateNames.end()) return Error(Code::kInvalidArgument, "an unknown state");
  out.state = static_cast<InstanceState>(word - kInstanceStateNames.begin());
  return out;
}

Result<Instance> instance_from(const nlohmann::json& in) {
  Instance out;
  TRY_ASSIGN(out.id, codec::json_string(in, "id"));
  TRY_ASSIGN(out.name, codec::json_string(in, "name"));
  TRY_ASSIGN(out.account, codec::json_string(in, "account"));
  TRY_ASSIGN(out.address, codec::json_string(in, "address"));
  TRY_ASSIGN(const uint64_t when, codec::json_u64(in, "registered_ms"));
  out.registered_ms = static_cast<int64_t>(when);
  if (const auto tags = in.find("tags"); tags != in.end()) {
    for (const auto& [key, value] : tags->items()) {
      if (value.is_string()) out.tags[key] = value.get<std::string>();
    }
  }
  if (const auto launch = in.find("launch"); launch != in.end()) {
    TRY_ASSIGN(out.launch, launch_from(*launch));
  }
  TRY(check_instance_name(out.name));
  return out;
}

Result<Reservation> reservation_from(const nlohmann::json& in) {
  Reservation out;
  TRY_ASSIGN(out.volume, codec::json_string(in, "id"));
  TRY_ASSIGN(out.instance, codec::json_string(in, "instance"));
  TRY_ASSIGN(out.device, codec::json_string(in, "device"));
  TRY_ASSIGN(const uint64_t when, codec::json_u64(in, "since_ms"));
  out.since_ms = static_cast<int64_t>(when);
  TRY_ASSIGN(out.read_only, codec::json_flag(in, "read_only"));
  if (in.contains("server")) {
    TRY_ASSIGN(out.server, codec::json_string(in, "server"));
  }
  if (in.contains("ends_with_instance")) {
    TRY_ASSIGN(out.ends_with_instance, codec::json_flag(in, "ends_with_instance"));
  }
  return out;
}

nlohmann::json host_json(const Host& one) {
  return {{"server", one.server},
          {"name", one.name},
          {"architecture", one.architecture},
          {"booted_ms", one.booted_ms}};
}

Result<Host> host_from(const nlohmann::json& in) {
  Host out;
  TRY_ASSIGN(out.server, codec::json_string(in, "server"));
  TRY_ASSIGN(out.name, codec::json_string(in, "name"));
  TRY_ASSIGN(out.architecture, codec::json_string(in, "architecture"));
  TRY_ASSIGN(const uint64_t when, codec::json_u64(in, "booted_ms"));
  out.booted_ms = static_cast<int64_t>(when);
  return out;
}

nlohmann::json order_json(const HostOrder& one) {
  nlohmann::json out = {{"read_only", one.read_only},
                        {"given_ms", one.given_ms},
                        {"taken", one.state != HostOrder::State::kOpen},
                        {"done", one.state == HostOrder::State::kDone}};
  for (const auto& [name, member] : kOrderTexts) out[name] = one.*member;
  return out;
}

Result<HostOrder> order_from(const nlohmann::json& in) {
  HostOrder out;
  for (const auto& [name, member] : kOrderTexts) {
    TRY_ASSIGN(out.*member, codec::json_string(in, name));
  }
  TRY_ASSIGN(out.read_only, codec::json_flag(in, "read_only"));
  TRY_ASSIGN(const uint64_t when, codec::json_u64(in, "given_ms"));
  out.given_ms = static_cast<int64_t>(when);
  TRY_ASSIGN(const bool taken, codec::json_flag(in, "taken"));
  TRY_ASSIGN(const bool done, codec::json_flag(in, "done"));
  if (taken) out.state = done ? HostOrder::State::kDone : HostOrder::State::kTaken;
  return out;
}

Result<std::string> server_from(const nlohmann::json& in) {
  if (in.is_string()) return in.get<std::string>();
  return Error(Code::kInvalidArgument, "the id of a server must be a text");
}

template <typename Item>
Result<std::vector<Item>> items_of(const nlohmann::json& in, const char* name, size_t most,
                                   Result<Item> (*item_from)(const nlohmann::json&)) {
  const auto found = in.find(name);
  if (found == in.end() || !found->is_array() || found->size() > most) {
    return Error(Code::kInvalidArgument, fmt::format("the member '{}' must be a list", name));
  }
  std::vector<Item> out;
  for (const nlohmann::json& one : *found) {
    TRY_ASSIGN(Item item, item_from(one));
    out.push_back(std::move(item));
  }
  return out;
}

template <typename Item>
nlohmann::json items_json(const std::vector<Item>& items,
                          nlohmann::json (*item_json)(const Item&)) {
  nlohmann::json out = nlohmann::json::array();
  for (const Item& one : items) out.push_back(item_json(one));
  return out;
}

}  // namespace

Status check_instance_name(const std::string& name) {
  const bool good =
      !name.empty() && name.size() <= kInstanceNameMax && std::ranges::all_of(name, [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '.' || c == '_' || c == '-';
      });
  if (good) return {};
  return Error(Code::kInvalidArgument,
               fmt::format("the name of an instance has 1 to {} letters, digits, '.', '_' and '-'",
                           kInstanceNameMax));
}

Result<std::string> encode_instance_list(const InstanceList& list) {
  nlohmann::json all = {{"version", kInstancesVersion},
                        {"instances", items_json(list.instances, instance_json)}};
  if (list.instances.size() > kInstancesMax ||
      codec::dump_json(all, 2).size() > kInstanceListBytesMax - kReservationsBytes) {
    return Error(Code::kTooLarge, "the instances and their tags take all the room that there is");
  }
  all["volumes"] = items_json(list.reservations, reservation_json);
  if (list.revision != 0) {
    all["revision"] = list.revision;
    all["hosts"] = items_json(list.hosts, host_json);
    all["orders"] = items_json(list.orders, order_json);
    all["merged"] = list.merged;
  }
  std::string text = codec::dump_json(all, 2) + "\n";
  if (text.size() > kInstanceListBytesMax || list.reservations.size() > kReservationsMax ||
      std::max(list.hosts.size(), list.merged.size()) > kHostsMax ||
      list.orders.size() > kHostOrdersMax) {
    return Error(Code::kTooLarge, "the list of instances and attachments is full");
  }
  return text;
}

Result<InstanceList> decode_instance_list(Bytes text) {
  TRY_ASSIGN(const nlohmann::json all, codec::parse_json(as_text(text), kInstanceListBytesMax));
  TRY_ASSIGN(const uint64_t version, codec::json_u64(all, "version"));
  if (version != kInstancesVersion) {
    return Error(Code::kUnsupported, fmt::format("version {} is newer than this program's {}",
                                                 version, kInstancesVersion));
  }
  InstanceList out;
  TRY_ASSIGN(out.instances, items_of(all, "instances", kInstancesMax, instance_from));
  TRY_ASSIGN(out.reservations, items_of(all, "volumes", kReservationsMax, reservation_from));
  if (!all.contains("revision")) return out;
  TRY_ASSIGN(out.revision, codec::json_u64(all, "revision"));
  TRY_ASSIGN(out.hosts, items_of(all, "hosts", kHostsMax, host_from));
  TRY_ASSIGN(out.orders, items_of(all, "orders", kHostOrdersMax, order_from));
  TRY_ASSIGN(out.merged, items_of(all, "merged", kHostsMax, server_from));
  return out;
}

}  // namespace strata::exports
