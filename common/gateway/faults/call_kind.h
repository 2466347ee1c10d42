// Classifies a request of any object API, so that fault rules and profiles can match it.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/gateway/protocol.h"

namespace strata::faults {

// kPart: bytes of an upload that is not finished. kManage: buckets, settings, tags, leases.
enum class CallKind : uint8_t { kRead, kHead, kList, kWrite, kPart, kDelete, kManage };
inline constexpr std::array<std::string_view, 7> kCallKindNames = {
    "read", "head", "list", "write", "part", "delete", "manage"};

struct CallInfo {
  const gateway::Request& request;
  std::string operation;  // see normalized_name()
  std::string bucket;     // or disk, or snapshot
  std::string key;
  CallKind kind = CallKind::kManage;
};
[[nodiscard]] CallInfo call_info_of(const gateway::Request& request);

// Converts to lower case and drops spaces, so that "Get Blob" equals "GetBlob".
[[nodiscard]] std::string normalized_name(std::string_view operation);

[[nodiscard]] bool is_object_api(std::string_view api) noexcept;

}  // namespace strata::faults
