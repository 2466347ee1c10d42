// Maps errors to the EBS direct API's exception type, reason and HTTP status.
//
// Source: EBS direct APIs reference, "Errors". Thread rule: pure functions.
#pragma once

#include <string_view>

#include "common/base/result.h"
#include "common/gateway/response.h"

namespace strata::cloud {

// Reasons of a ValidationException.
namespace ebs {
inline constexpr std::string_view kBlock = "INVALID_BLOCK";
inline constexpr std::string_view kBlockToken = "INVALID_BLOCK_TOKEN";
inline constexpr std::string_view kPageToken = "INVALID_PAGE_TOKEN";
inline constexpr std::string_view kSnapshotId = "INVALID_SNAPSHOT_ID";
inline constexpr std::string_view kTag = "INVALID_TAG";
inline constexpr std::string_view kUnrelated = "UNRELATED_SNAPSHOTS";
inline constexpr std::string_view kValue = "INVALID_PARAMETER_VALUE";
inline constexpr std::string_view kVolumeSize = "INVALID_VOLUME_SIZE";
// The exception type for an unknown path.
inline constexpr std::string_view kNoOperation = "UnknownOperationException";
}  // namespace ebs

// In the result, the code is the exception type and the detail is its reason.
[[nodiscard]] gateway::ApiError map_ebs_error(const Error& error);

[[nodiscard]] Error ebs_error(std::string_view reason, std::string text);

}  // namespace strata::cloud
