// Sends the monitor commands for health, space and pools, and parses their JSON.
#include "common/ceph/health.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/codec/json_reader.h"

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

Result<Health> parse_health(const std::string& answer) {
  TRY_ASSIGN(const Json status, parse(answer));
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

Result<Health> ask_health(Cluster& cluster) {
  TRY_ASSIGN(const std::string answer,
             cluster.ask_monitor(R"({"prefix": "status", "format": "json"})"));
  return parse_health(answer);
}

Result<Spaces> parse_spaces(const std::string& answer) {
  TRY_ASSIGN(const Json usage, parse(answer));
  const Json pools = member(usage, "pools");
  Spaces spaces;
  for (const Json& one : pools) {
    const Json numbers = member(one, "stats");
    spaces[text(one, "name")] = Space{number(numbers, "stored"), number(numbers, "max_avail")};
  }
  return spaces;
}

Result<Spaces> ask_spaces(Cluster& cluster) {
  TRY_ASSIGN(const std::string answer,
             cluster.ask_monitor(R"({"prefix": "df", "format": "json"})"));
  return parse_spaces(answer);
}

Result<Pools> parse_pools(const std::string& answer) {
  constexpr uint64_t kErasureType = 3;
  const Json list = codec::json_or_null(answer, codec::kOwnJson);
  if (!list.is_array()) {
    return Error(Code::kInternal, "a Ceph monitor's list of pools is not what was expected");
  }
  Pools pools;
  for (const Json& one : list) {
    // "hashpspool,full,full_quota"
    const std::string flags = "," + text(one, "flags_names") + ",";
    PoolFacts& facts = pools[text(one, "pool_name")];
    facts.quota_used = flags.find(",full_quota,") != std::string::npos;
    facts.full = facts.quota_used || flags.find(",full,") != std::string::npos;
    facts.erasure_coded = number(one, "type") == kErasureType;
    facts.overwrites = !facts.erasure_coded || flags.find(",ec_overwrites,") != std::string::npos;
    facts.size = static_cast<uint32_t>(number(one, "size"));
    facts.min_size = static_cast<uint32_t>(number(one, "min_size"));
    facts.quota_bytes = number(one, "quota_max_bytes");
  }
  return pools;
}

Result<Pools> ask_pools(Cluster& cluster) {
  TRY_ASSIGN(
      const std::string answer,
      cluster.ask_monitor(R"({"prefix": "osd pool ls", "detail": "detail", "format": "json"})"));
  return parse_pools(answer);
}

uint64_t room_left(const PoolFacts& facts, const Space& space) noexcept {
  if (facts.full) return 0;
  if (facts.quota_bytes == 0) return space.available_bytes;
  return std::min(space.available_bytes,
                  facts.quota_bytes - std::min(facts.quota_bytes, space.stored_bytes));
}

Status check_replicated(Cluster& cluster, const std::string& pool, std::string_view advice) {
  // If the query fails, the first use of the pool reports the problem.
  Result<Pools> pools = ask_pools(cluster);
  if (!pools.ok() || !(*pools)[pool].erasure_coded) return {};
  return Error(Code::kInvalidArgument,
               fmt::format("the pool {} is erasure-coded, and Ceph keeps only data in such a pool, "
                           "no index: {}",
                           pool, advice));
}

}  // namespace strata::ceph
