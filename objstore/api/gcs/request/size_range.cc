// Parses and enforces x-goog-content-length-range.
#include "objstore/api/gcs/request/size_range.h"

#include <algorithm>

#include "common/base/parse.h"
#include "common/gateway/parameters.h"
#include "objstore/api/form_upload/reasons.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

Status SizeRange::narrow(std::string_view text) {
  const size_t comma = text.find(',');
  const auto least = gateway::parse_long(trim(text.substr(0, comma)));
  const auto most = gateway::parse_long(trim(text.substr(comma + 1)));
  if (comma == std::string_view::npos || !least || !most || *least > *most) {
    return invalid("x-goog-content-length-range is MIN,MAX in bytes.");
  }
  bytes_min = std::max(bytes_min, *least);
  bytes_max = std::min(bytes_max, *most);
  return {};
}

std::string SizeRange::text() const {
  return std::to_string(bytes_min) + "," + std::to_string(bytes_max);
}

Status SizeRange::check(uint64_t bytes, bool ended) const {
  if (bytes <= bytes_max && (!ended || bytes >= bytes_min)) return {};
  return Error(
      Code::kInvalidArgument,
      bytes > bytes_max ? form_upload::reason::kFileTooLarge : form_upload::reason::kFileTooSmall,
      "The size of the upload is outside its x-goog-content-length-range of " + text() + ".");
}

}  // namespace strata::gcs
