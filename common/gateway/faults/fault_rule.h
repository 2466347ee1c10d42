// FaultRule: selects requests and describes the fault to inject into them. The members are
// documented in docs/reference/faults.md.
#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/fault_sampling.h"
#include "common/gateway/faults/call_kind.h"
#include "common/gateway/faults/cloud_errors.h"

namespace strata::faults {

enum class Effect : uint8_t {
  kError,
  kDelay,
  kStall,
  kReset,
  kCut,
  kCorrupt,
  kErrorIn200,
  kPartial,
  kShortPage,
  kEmptyPage,
  kLostResponse,
  kDuplicate,  // these two are about events: event_faults.h
  kReorder,
};

struct FaultRule {
  // Glob patterns (* and ?); empty matches anything. The first two are comma-separated lists.
  std::string api{};
  std::string operation{};
  std::string bucket{};
  std::string key{};
  std::string caller{};
  std::string region{};

  Effect effect = Effect::kError;
  std::optional<NamedError> error{};
  LatencySettings delay{};
  std::optional<uint64_t> bytes{};  // offset of the fault in the body
  size_t entries = 1;               // of a short page
  FaultOdds odds{};
};

// The server's APIs, whose operations rules may name. The views have static storage.
struct ApiNames {
  std::string_view api;
  std::vector<std::string_view> operations;
};

// Interns a custom error code for the lifetime of the server.
using KeepCode = std::function<Result<std::string_view>(const std::string& code)>;

// kInvalidArgument, with a hint, for a malformed rule or one that no request could match.
[[nodiscard]] Result<FaultRule> parse_rule(const nlohmann::json& given,
                                           const std::vector<ApiNames>& apis, const KeepCode& keep);
// The inverse of parse_rule().
[[nodiscard]] nlohmann::json rule_json(const FaultRule& rule);

// Checks the patterns only. key: the request's key, or one key of a multi-key request.
[[nodiscard]] bool rule_matches(const FaultRule& rule, const CallInfo& call, std::string_view key);
// Whether the effect applies to the operation; a short page needs a listing, for example. name: see
// normalized_name().
[[nodiscard]] bool effect_fits(Effect effect, std::string_view api, std::string_view name);

}  // namespace strata::faults
