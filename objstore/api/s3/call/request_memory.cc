// Memory estimates for XML bodies and listings.
#include "objstore/api/s3/call/request_memory.h"

#include <algorithm>

#include "common/base/parse.h"
#include "common/gateway/document.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/object/records/types.h"

namespace strata::s3 {
namespace {

// The largest document: a list of parts, with eight elements for each.
constexpr gateway::DocumentLimits kLargestDocument{
    .bytes_max = kCompleteXmlBytesMax,
    .tree_bytes_max = gateway::kXmlElementBytes * 8 * object::kPartNumberMax};
// A listed key: its record, and its lines in the response.
constexpr uint64_t kListedBytes = 2 * kKiB;

uint64_t entries_max(const Query& query) noexcept {
  for (const std::string_view name : {"max-keys", "max-uploads", "max-parts"}) {
    const auto given = parse_u64(query.get(name));
    if (given) return std::min(*given, kListPageMax);
  }
  return kListPageMax;
}

}  // namespace

uint64_t memory_needed(const OperationInfo& operation, const VerifiedRequest& request) noexcept {
  if (operation.is(Trait::kPaged)) {
    const uint64_t metadata = request.query().has("metadata") ? object::kUserMetadataBytesMax : 0;
    return entries_max(request.query()) * (kListedBytes + metadata);
  }
  if (operation.is(Trait::kStream) || request.form() != nullptr) return 0;
  const http::RequestHead& head = request.head();
  return kLargestDocument.memory_bytes(head.content_length.value_or(head.chunked ? UINT64_MAX : 0));
}

}  // namespace strata::s3
