// A marker is the base64 of a name. Among the entries of one name, a NUL and three numbers follow.
#include "objstore/api/azure/request/blob_marker.h"

#include <fmt/format.h>

#include <utility>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

Result<BlobMarker> parse_blob_marker(std::string_view text) {
  const std::optional<std::string> raw = codec::from_base64(text);
  if (!raw) return bad_parameter("marker");
  std::string_view rest = *raw;
  std::string name(take_until(rest, '\0'));
  if (rest.empty()) return BlobMarker{{std::move(name)}};
  const std::optional<uint64_t> kind = parse_u64(take_until(rest, ' '));
  const std::optional<uint64_t> number = parse_u64(take_until(rest, ' '));
  const std::optional<uint64_t> generation_max = parse_u64(rest);
  if (!kind || *kind >= BlobPosition::kEndOfName || !number || !generation_max) {
    return bad_parameter("marker");
  }
  return BlobMarker{{std::move(name), static_cast<BlobPosition::Kind>(*kind), *number},
                    *generation_max};
}

std::string blob_marker_text(const BlobMarker& marker) {
  const BlobPosition& after = marker.after;
  if (after.kind == BlobPosition::kEndOfName) return codec::to_base64(after.name);
  return codec::to_base64(fmt::format("{}{}{} {} {}", after.name, '\0',
                                      static_cast<int>(after.kind), after.number,
                                      marker.generation_max));
}

}  // namespace strata::azure
