// Helpers for S3 listings: continuation tokens and URL-encoded names.
#pragma once

#include <string>
#include <string_view>

#include "common/base/codec/xml.h"
#include "common/base/result.h"
#include "objstore/api/s3/request/parsed_request.h"

namespace strata::s3 {

// A continuation token says where a page ends. It is text for a URL, opaque to clients.
[[nodiscard]] std::string encode_token(std::string_view after);
// kInvalidArgument if the token did not come from encode_token().
[[nodiscard]] Result<std::string> decode_token(std::string_view token);

// How names are written into the document: as they are, or percent-encoded (encoding-type=url), so
// that characters that XML cannot hold survive.
class NameEncoding {
 public:
  // kInvalidArgument for an encoding-type other than "url".
  [[nodiscard]] static Result<NameEncoding> parse(const Query& query);
  [[nodiscard]] bool is_url() const noexcept { return url_; }
  [[nodiscard]] std::string operator()(std::string_view name) const;
  // An element with the name in it.
  void write(codec::XmlWriter& xml, std::string_view element, std::string_view name) const;

 private:
  bool url_ = false;
};

}  // namespace strata::s3
