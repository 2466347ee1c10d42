// The response to a form upload: a redirect, an XML document or a bare status.
#pragma once

#include <string>
#include <string_view>

#include "objstore/api/form_upload/form_upload.h"

namespace strata::form_upload {

struct Uploaded {
  std::string_view location;  // the object's URL
  std::string_view bucket;
  std::string_view key;
  std::string_view etag;  // in its quotation marks
};
struct FormResponse {
  int status = 204;
  std::string location;  // the header
  std::string xml;       // the body; empty: none
};
[[nodiscard]] FormResponse form_response(const FormFields& fields, const Uploaded& uploaded);

// Whether the text is a valid HTTP header value.
[[nodiscard]] bool is_header_value(std::string_view text) noexcept;

}  // namespace strata::form_upload
