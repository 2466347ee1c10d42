// Profile: the latency, throughput and rate limits of an emulated object store. The JSON format is
// in docs/reference/profiles.md.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/base/fault_sampling.h"
#include "common/gateway/faults/call_info.h"
#include "common/gateway/lenient.h"

namespace strata::faults {

struct RateLimit {
  enum class Scope : uint8_t { kAccount, kBucket, kPrefix, kObject };

  Scope per = Scope::kBucket;
  std::vector<std::string> of{};  // normalized kinds and operations; empty: all
  Duration interval{};            // between two requests, on average
  uint64_t burst = 1;             // requests allowed at once

  [[nodiscard]] bool counts(const CallInfo& call) const;
};

JSON_NAMES(RateLimit::Scope, "account", "bucket", "prefix", "object")

// A profile as the control API and --profile-file take it.
struct ProfileSpec {
  struct FirstByte {
    std::optional<double> median;
    std::optional<double> p99;
    JSON_FIELDS(FirstByte, required(lenient::milliseconds(median)), lenient::milliseconds(p99))
  };
  struct Limit {
    RateLimit::Scope per{};
    std::vector<std::string> of;
    std::string rate;
    std::optional<uint64_t> burst;
    JSON_FIELDS(Limit, required(per), lenient::names(of), required(lenient::text(rate)),
                lenient::count<1, 1000000>(burst))
  };
  std::map<std::string, FirstByte> first_byte_ms;
  std::optional<uint64_t> upload_per_second;
  std::optional<uint64_t> download_per_second;
  std::vector<Limit> limits;
  nlohmann::json sources;
  JSON_FIELDS(ProfileSpec, first_byte_ms, lenient::size(upload_per_second),
              lenient::size(download_per_second), limits, sources)
};

struct Profile {
  std::string name;
  std::string definition;  // as it was given, in JSON
  // Keyed by kind or normalized operation name; "*" is the default.
  std::map<std::string, LatencySettings, std::less<>> first_byte{};
  uint64_t upload_bytes_per_second = 0;  // of one request; 0: any speed
  uint64_t download_bytes_per_second = 0;
  std::vector<RateLimit> limits{};

  [[nodiscard]] LatencySettings first_byte_of(std::string_view operation,
                                              gateway::OperationKind kind) const;
};

// The text of profiles.json.
[[nodiscard]] std::string_view built_in_profiles() noexcept;

// operations: the normalized operation names that the profile may use besides the kinds.
[[nodiscard]] Result<Profile> parse_profile(std::string name, const nlohmann::json& given,
                                            const std::vector<std::string>& operations);

}  // namespace strata::faults
