// Classifies a request for billing. The class is derived from the operation's name and HTTP method,
// so a new operation needs no table entry.
//
// Sources: Azure's "Map each REST operation to a price", Google's "Cloud Storage pricing", S3's
// "Billing for Amazon S3 error responses". Thread rule: pure functions.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/net/http/server.h"

namespace strata::cost {

enum class PriceClass : uint8_t {
  kFree,
  kWrite,     // of an object, a part or a block; a copy; a new bucket
  kChunk,     // continues a resumable upload or a rewrite, which Google bills once
  kList,      // of buckets, objects, versions, uploads or parts
  kChange,    // of settings or metadata, which Azure bills as "other"
  kRead,      // of an object
  kDescribe,  // any other query
  // The EBS direct API.
  kSnapshotList,
  kSnapshotRead,
  kSnapshotWrite,
};
[[nodiscard]] std::string_view name_of(PriceClass price_class) noexcept;

// The HTTP method, reduced to the cases that billing distinguishes.
enum class MethodClass : uint8_t { kGet, kHead, kDelete, kWrite, kContinueWrite };
[[nodiscard]] MethodClass method_class_of(const http::ExchangeRecord& record) noexcept;

[[nodiscard]] PriceClass price_class_of(std::string_view api, std::string_view operation,
                                        MethodClass method_class) noexcept;

// The clouds bill different outcomes. A cloud that bills one also bills all earlier ones.
enum class Outcome : uint8_t {
  kDone,
  kMissed,   // no such object, a failed condition or range, or a known caller denied
  kInvalid,  // any other client error
  kUnbilled  // unauthenticated, throttled or redirected, or a server error
};
inline constexpr size_t kOutcomes = 4;
[[nodiscard]] Outcome outcome_of(const http::ExchangeRecord& record) noexcept;

// Whether the resources of this API are buckets.
[[nodiscard]] bool has_buckets(std::string_view api) noexcept;

}  // namespace strata::cost
