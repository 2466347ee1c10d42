// Sends the monitor commands for health, space and pools, and parses their JSON.
#include "common/net/ceph/health.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/json_reader.h"

namespace strata::ceph {
namespace {

using Json = nlohmann::json;

Result<Json> parse(const std::string& text) {
  Json parsed = codec::json_or_null(text, codec::kOwnJson);
  if (parsed.is_object()) return parsed;
  return Error(Code::kInternal, "a Ceph monitor's answer is not what was expected");
}

Json member(const Json& object, const char* name) {
  const auto found = object.is_object() ? object.find(name) : object.end();
  return object.is_object() && found != object.end() ? *found : Json();
}

uint64_t number(const Json& object, const char* name) {
  const Json value = member(object, name);
  return value.is_number() ? value.get<uint64_t>() : 0;
}

std::string text(const Json& object, const char* name) {
  const Json value = member(object, name);
  return value.is_string() ? value.get<std::string>() : std::string();
}

}  // namespace

Result<Health> parse_health(const std::string& response) {
  TRY_ASSIGN(const Json status, parse(response));
  Health health;
  const Json state = member(status, "health");
  health.state = text(state, "status");
  const Json checks = member(state, "checks");
  for (const Json& check : checks) {
    if (member(check, "muted") == Json(true)) continue;
    if (!health.findings.empty()) health.findings += "; ";
    health.findings += text(member(check, "summary"), "message");
  }
  const Json osds = member(status, "osdmap");
  health.osds = number(osds, "num_osds");
  health.osds_up = number(osds, "num_up_osds");
  return health;
}

Result<Health> query_health(Cluster& cluster) {
  TRY_ASSIGN(const std::string response,
             cluster.mon_command(R"({"prefix": "status", "format": "json"})"));
  return parse_health(response);
}

Result<Spaces> parse_spaces(const std::string& response) {
  TRY_ASSIGN(const Json usage, parse(response));
  const Json pools = member(usage, "pools");
  Spaces spaces;
  for (const Json& one : pools) {
    const Json numbers = member(one, "stats");
    spaces[text(one, "name")] = Space{number(numbers, "stored"), number(numbers, "max_avail")};
  }
  return spaces;
}

Result<Spaces> query_spaces(Cluster& cluster) {
  TRY_ASSIGN(const std::string response,
             cluster.mon_command(R"({"prefix": "df", "format": "json"})"));
  return parse_spaces(response);
}

Result<Pools> parse_pools(const std::string& response) {
  constexpr uint64_t kErasureType = 3;
  const Json list = codec::json_or_null(response, codec::kOwnJson);
  if (!list.is_array()) {
    return Error(Code::kInternal, "a Ceph monitor's list of pools is not what was expected");
  }
  Pools pools;
  for (const Json& one : list) {
    // "hashpspool,full,full_quota"
    const std::string flags = "," + text(one, "flags_names") + ",";
    PoolInfo& info = pools[text(one, "pool_name")];
    info.quota_used = flags.find(",full_quota,") != std::string::npos;
    info.full = info.quota_used || flags.find(",full,") != std::string::npos;
    info.erasure_coded = number(one, "type") == kErasureType;
    info.overwrites = !info.erasure_coded || flags.find(",ec_overwrites,") != std::string::npos;
    info.size = static_cast<uint32_t>(number(one, "size"));
    info.min_size = static_cast<uint32_t>(number(one, "min_size"));
    info.quota_bytes = number(one, "quota_max_bytes");
  }
  return pools;
}

Result<Pools> query_pools(Cluster& cluster) {
  TRY_ASSIGN(
      const std::string response,
      cluster.mon_command(R"({"prefix": "osd pool ls", "detail": "detail", "format": "json"})"));
  return parse_pools(response);
}

uint64_t space_left(const PoolInfo& info, const Space& space) noexcept {
  if (info.full) return 0;
  if (info.quota_bytes == 0) return space.available_bytes;
  return std::min(space.available_bytes,
                  info.quota_bytes - std::min(info.quota_bytes, space.stored_bytes));
}

Status check_replicated(Cluster& cluster, const std::string& pool, std::string_view advice) {
  // If the query fails, the first use of the pool reports the problem.
  Result<Pools> pools = query_pools(cluster);
  if (!pools.ok() || !(*pools)[pool].erasure_coded) return {};
  return Error(Code::kInvalidArgument,
               fmt::format("the pool {} is erasure-coded, and Ceph keeps only data in such a pool, "
                           "no index: {}",
                           pool, advice));
}

}  // namespace strata::ceph
