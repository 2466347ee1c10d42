// Parses Content-Range and checks it against the body's length.
#include "objstore/api/gcs/object/content_range.h"

#include "common/base/parse.h"
#include "common/gateway/parameters.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

namespace {

Error bad_content_range(std::string_view text) {
  return invalid("Failed to parse Content-Range header: " + std::string(text.substr(0, 100)));
}

}  // namespace

Result<ContentRange> parse_content_range(const http::RequestHead& head) {
  ContentRange range;
  const std::string* const field = head.headers.find("content-range");
  if (field == nullptr) {
    range.first = 0;
    return range;
  }
  std::string_view text = trim(*field);
  constexpr std::string_view kUnit = "bytes ";
  const size_t slash = text.find('/');
  if (!ascii_iequals(text.substr(0, kUnit.size()), kUnit) || slash == std::string_view::npos) {
    return bad_content_range(*field);
  }
  const std::string_view total = trim(text.substr(slash + 1));
  const std::string_view piece = trim(text.substr(kUnit.size(), slash - kUnit.size()));
  if (total != "*") {
    range.total = gateway::parse_long(total);
    if (!range.total) return bad_content_range(*field);
  }
  if (piece == "*") return range;
  const size_t dash = piece.find('-');
  if (dash == std::string_view::npos) return bad_content_range(*field);
  range.first = gateway::parse_long(piece.substr(0, dash));
  if (!range.first) return bad_content_range(*field);
  const std::string_view last = piece.substr(dash + 1);
  if (last == "*") return range;
  range.last = gateway::parse_long(last);
  if (!range.last || *range.last < *range.first || (range.total && *range.last >= *range.total)) {
    return bad_content_range(*field);
  }
  if (head.content_length && *head.content_length != *range.last - *range.first + 1) {
    return invalid("The body is not as long as its Content-Range says.");
  }
  return range;
}

}  // namespace strata::gcs
