// Reports what has no effect in one request, where the table of parameters alone cannot tell
// (common/gateway/ignored.h).
#pragma once

#include <string_view>

#include "objstore/api/s3/call/operations.h"

namespace strata::s3 {

// The name is in lower case. In a form it is that of a field.
void note_ignored_header(const Call& call, std::string_view name);

// For a header that AWS refuses: strict checks return the error, and the others report the header.
[[nodiscard]] Status refuse_if_strict(const Call& call, std::string_view header, Error error);

// Reports conditions whose date cannot be read, a checksum algorithm without its checksum, a
// checksum mode or type that cannot apply, and headers that a presigned URL repeats but the request
// lacks.
void note_unusable_headers(const Call& call);

// Compares an XML body, or the fields of the request's form, with the table.
void note_ignored_elements(const Call& call, std::string_view document);
void note_ignored_fields(const Call& call);

}  // namespace strata::s3
