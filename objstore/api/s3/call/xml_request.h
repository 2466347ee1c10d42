// Helpers for reading and parsing XML request bodies.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/codec/xml.h"
#include "common/runtime/async/task.h"
#include "objstore/api/s3/call/operations.h"

namespace strata::s3 {

// kInvalidArgument/MalformedXML.
[[nodiscard]] Error malformed_xml();

// Parses a document whose root must be named `root`. MalformedXML, also if a limit is exceeded.
[[nodiscard]] Result<codec::XmlElement> parse_root(std::string_view xml, std::string_view root,
                                                   size_t bytes_max, size_t elements_max);
// Stores the element's text in `into`. MalformedXML if the element is repeated or has children.
[[nodiscard]] Status take_once(const codec::XmlElement& element, std::optional<std::string>& into);

// Reads and verifies the whole request body. MissingRequestBodyError if there is none.
[[nodiscard]] async::Task<Result<std::string>> read_document(const Call& call, size_t bytes_max);

}  // namespace strata::s3
