// OperationInfo: a row of Azure's operation table, with the route, handler and permissions of one
// Blob or Data Lake operation.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/gateway/operation.h"
#include "common/gateway/response.h"

namespace strata::azure {

struct Call;
// See call.h.
using OperationHandler = gateway::ResponseTask (*)(const Call& call);

enum class Level : uint8_t { kService, kContainer, kBlob };

enum class Trait : uint8_t {
  kNone = 0,
  kCreatesContainer = 1,      // its container does not exist yet
  kAuthorizesItself = 2,      // like kOfVersion, but the handler authorizes by body or query
  kAnyLevel = 4,              // the same for an account, a container and a blob
  kOfVersion = 8,             // acts on the version or snapshot in the query
  kIgnoresNoneMatchAny = 16,  // Azure ignores its "If-None-Match: *", against the reference
  kChecksAgent = 32,          // applies ACLs to the agent of a SAS
  kChangesDirectory = 64,     // also an implied one, which must be stored first
};
[[nodiscard]] constexpr Trait operator|(Trait one, Trait other) noexcept {
  return static_cast<Trait>(static_cast<uint8_t>(one) | static_cast<uint8_t>(other));
}

struct OperationInfo : gateway::Operation {
  Level level = Level::kBlob;
  std::string_view method;
  std::string_view restype{};  // value of the parameter; empty: absent
  std::string_view comp{};     // likewise
  // A header or, with a "?", a parameter that must be there: "x-ms-copy-source",
  // "?resource=filesystem"; empty: none.
  std::string_view selector{};
  OperationHandler handler = nullptr;  // null: known and refused
  std::string_view sas_permissions;    // a SAS needs one of these letters
  Trait traits = Trait::kNone;
  bool of_data_lake = false;

  [[nodiscard]] constexpr bool is(Trait trait) const noexcept {
    return (static_cast<uint8_t>(traits) & static_cast<uint8_t>(trait)) != 0;
  }
  [[nodiscard]] bool reads() const noexcept { return method == "GET" || method == "HEAD"; }
  [[nodiscard]] bool of_version() const noexcept {
    return is(Trait::kOfVersion) || is(Trait::kAuthorizesItself);
  }
};

}  // namespace strata::azure
