// Defines profiles, assigns them to buckets and draws latencies.
#include "common/gateway/faults/profiles.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/escape.h"
#include "common/base/strings.h"

namespace strata::faults {
namespace {

constexpr std::string_view kNoProfile = "none";
constexpr size_t kProfilesMax = 64;
constexpr size_t kBucketsWithProfileMax = 1000;
constexpr size_t kNameBytesMax = 63;
constexpr size_t kProfiledBucketBytesMax = 222;  // Google's longest name

bool is_plain_word(std::string_view name, size_t bytes_max) noexcept {
  return !name.empty() && name.size() <= bytes_max && std::ranges::all_of(name, [](char c) {
    return is_lower(c) || is_digit(c) || c == '-' || c == '.' || c == '_';
  });
}

}  // namespace

Profiles::Profiles(const gateway::OperationList& operations) {
  for (const gateway::ListedOperation& one : operations) {
    if (one.api->has_buckets) operations_.push_back(normalized_name(one.row->name));
  }
  define(codec::parse_json(built_in_profiles(), codec::kJsonBytesMax).value()).value();
  save_as_initial();
}

Status Profiles::define(const nlohmann::json& given) {
  if (!given.is_object()) return bad_setting("profiles are a JSON object, by their names");
  const MutexLock lock(mutex_);
  auto known = now_.known;
  for (const auto& member : given.items()) {
    const std::string& name = member.key();
    if (!is_plain_word(name, kNameBytesMax) || name == kNoProfile) {
      return bad_setting(
          fmt::format("'{}' cannot name a profile: use a-z, 0-9 and -", escape_text(name)));
    }
    Result<Profile> profile = parse_profile(name, member.value(), operations_);
    if (!profile.ok()) return profile.error().with_context("profile " + name);
    known[name] = std::make_shared<const Profile>(std::move(*profile));
  }
  if (known.size() > kProfilesMax) {
    return bad_setting(fmt::format("a server knows at most {} profiles", kProfilesMax));
  }
  now_.known = std::move(known);
  limits_.clear();
  return {};
}

Status Profiles::use(const std::string& bucket, const std::string& name) {
  if (bucket != kEveryBucket && !is_plain_word(bucket, kProfiledBucketBytesMax)) {
    return bad_setting(fmt::format("'{}' is no name of a bucket", escape_text(bucket)));
  }
  const MutexLock lock(mutex_);
  if (!name.empty() && name != kNoProfile && !now_.known.contains(name)) {
    std::string names;
    for (const auto& [known, profile] : now_.known) names += known + ", ";
    return bad_setting(
        fmt::format("there is no profile '{}'; there are {}and none", escape_text(name), names));
  }
  if (name.empty() || (name == kNoProfile && bucket == kEveryBucket)) {
    now_.in_use.erase(bucket);
  } else if (now_.in_use.size() < kBucketsWithProfileMax || now_.in_use.contains(bucket)) {
    now_.in_use[bucket] = name;
  } else {
    return bad_setting(
        fmt::format("at most {} buckets have a profile of their own", kBucketsWithProfileMax));
  }
  any_.store(!now_.in_use.empty(), std::memory_order_release);
  return {};
}

void Profiles::save_as_initial() {
  const MutexLock lock(mutex_);
  start_ = now_;
}

void Profiles::reset() {
  const MutexLock lock(mutex_);
  now_ = start_;
  any_.store(!now_.in_use.empty(), std::memory_order_release);
  draws_.store(0, std::memory_order_relaxed);
  limits_.clear();
}

std::shared_ptr<const Profile> Profiles::of(std::string_view bucket) const {
  if (!any()) return nullptr;
  const MutexLock lock(mutex_);
  auto name = now_.in_use.find(bucket);
  if (name == now_.in_use.end()) name = now_.in_use.find(kEveryBucket);
  if (name == now_.in_use.end() || name->second == kNoProfile) return nullptr;
  return now_.known.at(name->second);
}

Duration Profiles::draw(const LatencySettings& latency) noexcept {
  return LatencySampler(mix_bits(draws_.fetch_add(1, std::memory_order_relaxed))).sample(latency);
}

ProfileList Profiles::describe() const {
  const MutexLock lock(mutex_);
  ProfileList out{{}, now_.in_use};
  for (const auto& [name, profile] : now_.known) {
    out.profiles[name].json = codec::parse_json(profile->definition, codec::kJsonBytesMax).value();
  }
  return out;
}

ProfileList Profiles::describe_changes() const {
  const MutexLock lock(mutex_);
  ProfileList out{{}, now_.in_use};
  for (const auto& [name, profile] : now_.known) {
    const auto initial = start_.known.find(name);
    const bool used =
        std::ranges::count(now_.in_use, name, &ProfilesInUse::value_type::second) != 0;
    if (!used && initial != start_.known.end() && initial->second == profile) continue;
    out.profiles[name].json = codec::parse_json(profile->definition, codec::kJsonBytesMax).value();
  }
  return out;
}

ProfilesInUse Profiles::in_use() const {
  const MutexLock lock(mutex_);
  return now_.in_use;
}

}  // namespace strata::faults
