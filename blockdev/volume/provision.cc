// The table of volume profiles, and the rate and latency limits derived from it.
#include "blockdev/volume/provision.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::volume {
namespace {

using layers::LatencySettings;
using layers::RateSettings;

constexpr uint64_t kBurstCredits = 5'400'000;  // gp2: 3,000 I/O a second for half an hour
constexpr uint64_t kGp2BurstIops = 3000;

// What a volume type gives. Source: the EBS user guide, "Amazon EBS volume types"; Compute Engine's
// pages "About Persistent Disk performance" and "About Hyperdisk Balanced". The latencies are a
// model of what they call single-digit and sub-millisecond.
struct Profile {
  std::string_view name;
  uint64_t iops_min = 0;  // for explicit IOPS; 0: they cannot be set
  uint64_t iops_max = 0;
  bool iops_needed = false;
  uint64_t bytes_min = 0;
  uint64_t bytes_max = 0;
  LatencySettings latency = {};
  RateSettings (*rate)(const Provision&, uint64_t size) = nullptr;
};

uint64_t whole_gib(uint64_t size) {
  return std::max<uint64_t>(1, (size + kGiB - 1) / kGiB);
}

RateSettings local_rate(const Provision& given, uint64_t) {
  return {.iops = {given.iops, 0}, .bytes = {given.bytes_per_second, 0}};
}

RateSettings gp2_rate(const Provision&, uint64_t size) {
  const uint64_t gib = whole_gib(size);
  const uint64_t baseline = std::clamp<uint64_t>(3 * gib, 100, 16'000);
  RateSettings out;
  out.iops.per_second = std::max(baseline, kGp2BurstIops);
  if (baseline < kGp2BurstIops) out.iops_credit = {baseline, kBurstCredits};
  out.bytes.per_second = (gib <= 170 ? 128 : 250) * kMiB;
  return out;
}

RateSettings gp3_rate(const Provision& given, uint64_t) {
  return {.iops = {given.iops != 0 ? given.iops : 3000, 0},
          .bytes = {given.bytes_per_second != 0 ? given.bytes_per_second : 125 * kMiB, 0}};
}

RateSettings io2_rate(const Provision& given, uint64_t) {
  // 256 KiB/s per provisioned IOPS.
  const uint64_t bytes = std::min(given.iops * (256 * kKiB), 4000 * kMiB);
  return {.iops = {given.iops, 0}, .bytes = {bytes, 0}};
}

RateSettings io1_rate(const Provision& given, uint64_t) {
  // The same up to 500 MiB/s, then 16 KiB for each I/O.
  const uint64_t small = std::min(given.iops * (16 * kKiB), 1000 * kMiB);
  const uint64_t bytes = std::max(std::min(given.iops * (256 * kKiB), 500 * kMiB), small);
  return {.iops = {given.iops, 0}, .bytes = {bytes, 0}};
}

constexpr uint64_t kMibInKib = kMiB / kKiB;

// The base, per-GiB and maximum IOPS and throughput of a Google disk type.
struct GoogleSpeed {
  uint64_t iops = 0;
  uint64_t iops_per_gib = 0;
  uint64_t iops_max = 0;
  uint64_t kib = 0;
  uint64_t hundredth_mib_per_gib = 0;
  uint64_t kib_max = 0;
};

RateSettings google_rate(const GoogleSpeed& speed, uint64_t size) {
  const uint64_t gib = whole_gib(size);
  const uint64_t kib = speed.kib + speed.hundredth_mib_per_gib * gib * kMibInKib / 100;
  RateSettings out;
  out.iops.per_second = std::min(speed.iops + speed.iops_per_gib * gib, speed.iops_max);
  out.bytes.per_second = std::min(kib, speed.kib_max) * kKiB;
  return out;
}

RateSettings pd_standard_rate(const Provision&, uint64_t size) {
  // 1.5 writes or 0.75 reads a second for each GiB, of one budget; 0.12 MiB.
  RateSettings out = google_rate({.iops_per_gib = 3,
                                  .iops_max = 30'000,
                                  .hundredth_mib_per_gib = 12,
                                  .kib_max = 400 * kMibInKib},
                                 size);
  out.iops.per_second = std::max<uint64_t>(out.iops.per_second / 2, 1);
  out.read_cost = 2;
  return out;
}

RateSettings pd_balanced_rate(const Provision&, uint64_t size) {
  return google_rate({3000, 6, 80'000, 140 * kMibInKib, 28, 1200 * kMibInKib}, size);
}

RateSettings pd_ssd_rate(const Provision&, uint64_t size) {
  return google_rate({6000, 30, 100'000, 240 * kMibInKib, 48, 1200 * kMibInKib}, size);
}

RateSettings hyperdisk_rate(const Provision& given, uint64_t size) {
  const uint64_t gib = whole_gib(size);
  RateSettings out = google_rate({3000, 6, 160'000, 140 * kMibInKib, 150, 2400 * kMibInKib}, size);
  out.iops.per_second = std::min(out.iops.per_second, 500 * gib);
  if (given.iops != 0) out.iops.per_second = given.iops;
  if (given.bytes_per_second != 0) out.bytes.per_second = given.bytes_per_second;
  return out;
}

// Throughput in bytes a second per TiB, and its cap.
struct DiskSpeed {
  uint64_t baseline = 0;
  uint64_t baseline_max = 0;
  uint64_t burst = 0;
  uint64_t burst_max = 0;
};

RateSettings disk_rate(const DiskSpeed& speed, uint64_t size) {
  // EBS's minimum size is 125 GiB; a smaller volume gets the limits of that size.
  const uint64_t gib = std::max<uint64_t>(whole_gib(size), 125);
  const uint64_t baseline = std::min(speed.baseline * gib / 1024, speed.baseline_max);
  const uint64_t burst = std::min(speed.burst * gib / 1024, speed.burst_max);
  RateSettings out;
  out.bytes.per_second = std::max(baseline, burst);
  if (baseline < burst) out.bytes_credit = {baseline, gib * kGiB};
  out.unit_bytes = kMiB;
  out.random_costs_units = true;
  return out;
}

RateSettings st1_rate(const Provision&, uint64_t size) {
  return disk_rate({40 * kMiB, 500 * kMiB, 250 * kMiB, 500 * kMiB}, size);
}

RateSettings sc1_rate(const Provision&, uint64_t size) {
  return disk_rate({12 * kMiB, 192 * kMiB, 80 * kMiB, 250 * kMiB}, size);
}

RateSettings standard_rate(const Provision&, uint64_t) {
  return {.iops = {200, 0}, .bytes = {90 * kMiB, 0}};
}

constexpr auto kProfiles = std::to_array<Profile>({
    {.name = "gp2", .latency = {1000, 4000}, .rate = gp2_rate},
    {.name = "gp3",
     .iops_min = 3000,
     .iops_max = 80'000,
     .bytes_min = 125 * kMiB,
     .bytes_max = 2000 * kMiB,
     .latency = {1000, 4000},
     .rate = gp3_rate},
    {.name = "io1",
     .iops_min = 100,
     .iops_max = 64'000,
     .iops_needed = true,
     .latency = {1000, 4000},
     .rate = io1_rate},
    {.name = "io2",
     .iops_min = 100,
     .iops_max = 256'000,
     .iops_needed = true,
     .latency = {400, 1000},
     .rate = io2_rate},
    {.name = "st1", .latency = {5000, 20'000}, .rate = st1_rate},
    {.name = "sc1", .latency = {5000, 20'000}, .rate = sc1_rate},
    {.name = "standard", .latency = {5000, 20'000}, .rate = standard_rate},
    {.name = "pd-standard", .latency = {5000, 20'000}, .rate = pd_standard_rate},
    {.name = "pd-balanced", .latency = {800, 3000}, .rate = pd_balanced_rate},
    {.name = "pd-ssd", .latency = {600, 2000}, .rate = pd_ssd_rate},
    {.name = "hyperdisk-balanced",
     .iops_min = 2000,
     .iops_max = 160'000,
     .bytes_min = 140 * kMiB,
     .bytes_max = 2400 * kMiB,
     .latency = {400, 1000},
     .rate = hyperdisk_rate},
    {.name = kLocalProfile,
     .iops_min = 1,
     .iops_max = layers::kIopsMax,
     .bytes_min = 4096,
     .bytes_max = layers::kBytesPerSecondMax,
     .rate = local_rate},
});

const Profile* find_profile(std::string_view name) {
  const auto* const found = std::ranges::find(kProfiles, name, &Profile::name);
  return found == kProfiles.end() ? nullptr : found;
}

Error wrong(std::string message) {
  return Error(Code::kInvalidArgument, "volume_limits", std::move(message));
}

// Not a part of parse_layer(), which also reads the layers that volumes have stored.
Status check_new_layer(std::string_view text, const layers::LayerSpec& layer) {
  const auto* const fault = std::get_if<layers::FaultSettings>(&layer);
  const auto* const spike = std::get_if<layers::SpikeSettings>(&layer);
  if ((fault != nullptr && fault->per_million == 0) ||
      (spike != nullptr && spike->per_million == 0)) {
    return wrong("the layer could never fire: its probability is 0; the least is 0.000001");
  }
  take_until(text, ':');
  std::set<std::string_view> names;
  for (std::string_view option : split(text, ',')) {
    const std::string_view name = take_until(option, '=');
    if (name == "times" && parse_u64(option) == 0U) {
      return wrong("`times` is at least 1; without it there is no limit");
    }
    if (name.empty() || names.insert(name).second) continue;
    return wrong(
        fmt::format("a layer takes `{}` once; add a second layer for the other value", name));
  }
  return {};
}

}  // namespace

std::string profile_names() {
  std::string out;
  for (const Profile& one : kProfiles)
    out += fmt::format("{}{}", out.empty() ? "" : ", ", one.name);
  return out;
}

Status check_provision(const Provision& provision) {
  const Profile* const profile = find_profile(provision.profile);
  if (profile == nullptr) {
    return wrong(fmt::format("there is no profile of that name; there are {}", profile_names()));
  }
  if (provision.iops == 0 && profile->iops_needed) {
    return wrong(fmt::format("the profile {} needs --iops, from {} to {}", profile->name,
                             profile->iops_min, profile->iops_max));
  }
  if (provision.iops != 0 &&
      (provision.iops < profile->iops_min || provision.iops > profile->iops_max)) {
    return wrong(profile->iops_max == 0
                     ? fmt::format("the IOPS of {} follow from the volume's size and cannot be set",
                                   profile->name)
                     : fmt::format("the IOPS of {} are from {} to {}", profile->name,
                                   profile->iops_min, profile->iops_max));
  }
  if (provision.bytes_per_second != 0 && (provision.bytes_per_second < profile->bytes_min ||
                                          provision.bytes_per_second > profile->bytes_max)) {
    return wrong(profile->bytes_max == 0
                     ? fmt::format("the throughput of {} cannot be set", profile->name)
                     : fmt::format("the throughput of {} is from {} to {} a second", profile->name,
                                   format_size(profile->bytes_min),
                                   format_size(profile->bytes_max)));
  }
  if (provision.layers.size() > layers::kLayersMax) {
    return wrong(fmt::format("a volume has at most {} layers", layers::kLayersMax));
  }
  const auto is_cache = [](const layers::LayerSpec& layer) {
    return std::holds_alternative<layers::CacheSettings>(layer);
  };
  if (std::ranges::count_if(provision.layers, is_cache) > 1) {
    return wrong("a volume has one volatile cache at most");
  }
  return {};
}

Status check_sectors(uint32_t sector_bytes, uint64_t size_bytes) {
  if (sector_bytes != kDefaultSectorBytes && sector_bytes != kLargeSectorBytes) {
    return wrong(fmt::format("a sector has 512 or 4096 bytes, not {}", sector_bytes));
  }
  if (size_bytes % sector_bytes == 0) return {};
  return Error(Code::kInvalidArgument, "volume_size",
               fmt::format("a disk of {} bytes ends within a sector of {}; make it {} bytes long",
                           size_bytes, sector_bytes, round_up(size_bytes, sector_bytes)));
}

Result<Provision> apply_change(const Provision& now, const ProvisionChange& change) {
  Provision out = now;
  if (change.profile && *change.profile != now.profile) {
    out = {.profile = *change.profile, .layers = now.layers, .sector_bytes = now.sector_bytes};
  }
  if (change.iops) out.iops = *change.iops;
  if (change.bytes_per_second) out.bytes_per_second = *change.bytes_per_second;
  if (change.latency && *change.latency == "profile") {
    out.latency.reset();
  } else if (change.latency) {
    TRY_ASSIGN(out.latency, layers::parse_latency(*change.latency));
  }
  if (change.layers) {
    out.layers.clear();
    for (const std::string& text : *change.layers) {
      TRY_ASSIGN(auto layer, layers::parse_layer(text));
      TRY(check_new_layer(text, layer));
      out.layers.push_back(layer);
    }
  }
  TRY(check_provision(out));
  return out;
}

layers::StackSettings stack_settings(const Provision& provision, uint64_t size_bytes) {
  const Profile& profile = *find_profile(provision.profile);
  return {.rate = profile.rate(provision, size_bytes),
          .latency = provision.latency.value_or(profile.latency),
          .layers = provision.layers};
}

}  // namespace strata::volume
