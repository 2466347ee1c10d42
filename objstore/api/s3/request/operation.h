// OperationInfo: one row of the S3 operation table.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/gateway/operation.h"
#include "common/gateway/response.h"

namespace strata::s3 {

struct Call;
// See operations.h.
using OperationFunction = gateway::ResponseTask (*)(const Call& call);

enum class Level : uint8_t { kService, kBucket, kObject };

// Flags that change how the request handler treats an operation.
enum class Trait : uint8_t {
  kNone = 0,
  kForm = 1,              // its parameters and signature are in a form, before the file
  kCreatesBucket = 2,     // its bucket does not exist yet
  kAuthorizesItself = 4,  // authorization depends on data that the operation reads
  kReadsToo = 8,          // also requires s3:GetObject
  kStream = 16,           // its body is streamed, never buffered whole
  kPart = 32,             // it writes a part, not an object
  kPaged = 64,            // it returns pages of entries
  kConditional = 128,     // a write that applies If-Match and If-None-Match to the current object
};
[[nodiscard]] constexpr Trait operator|(Trait one, Trait other) noexcept {
  return static_cast<Trait>(static_cast<uint8_t>(one) | static_cast<uint8_t>(other));
}

// The requests that select a row.
struct RequestPattern {
  std::string_view method;  // "GET"
  Level level = Level::kService;
  std::string_view selector{};        // a query name that must be present; empty: none
  std::string_view also{};            // a second query name that must be present
  std::string_view header{};          // a header that must be present
  std::string_view selector_value{};  // where the selector's value matters
};

struct OperationInfo : gateway::Operation, RequestPattern {
  OperationFunction handler = nullptr;  // null: known and refused as not implemented
  Trait traits = Trait::kNone;
  std::string_view unset{};  // the error code if the configuration was never set

  [[nodiscard]] constexpr bool is(Trait trait) const noexcept {
    return (static_cast<uint8_t>(traits) & static_cast<uint8_t>(trait)) != 0;
  }
};

}  // namespace strata::s3
