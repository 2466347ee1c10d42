// Encodes and decodes continuation tokens, and applies encoding-type.
#include "objstore/api/s3/request/listing_parameters.h"

#include "common/base/codec/text.h"
#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/object/records/types.h"

namespace strata::s3 {

namespace {
// The format version: the first byte of a token before encoding.
constexpr char kTokenForm = '1';
constexpr size_t kTokenBytesMax = 4 * object::kKeyBytesMax;
}  // namespace

std::string encode_token(std::string_view after) {
  std::string plain(1, kTokenForm);
  plain += after;
  return codec::to_base64(plain);
}

Result<std::string> decode_token(std::string_view token) {
  const auto plain = token.size() > kTokenBytesMax ? std::nullopt : codec::from_base64(token);
  if (!plain || plain->size() < 2 || plain->front() != kTokenForm) {
    return invalid_argument("The continuation token provided is incorrect")
        .with(error_value::kArgument, "continuation-token");
  }
  return plain->substr(1);
}

Result<NameEncoding> NameEncoding::parse(const Query& query) {
  NameEncoding encoding;
  const std::string* type = query.find("encoding-type");
  if (type == nullptr) return encoding;
  if (!ascii_iequals(*type, "url")) {
    return invalid_argument("Invalid Encoding Method specified in Request")
        .with(error_value::kParameter, "encoding-type");
  }
  encoding.url_ = true;
  return encoding;
}

std::string NameEncoding::operator()(std::string_view name) const {
  return url_ ? codec::uri_encode(name, false) : std::string(name);
}

void NameEncoding::write(codec::XmlWriter& xml, std::string_view element,
                         std::string_view name) const {
  if (url_) {
    xml.element(element, codec::uri_encode(name, false));
  } else {
    xml.element(element, name);
  }
}

}  // namespace strata::s3
