// Helpers for reading and parsing XML request bodies.
#pragma once

#include <string>
#include <string_view>

#include "common/runtime/async/task.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/object/bucket_config/xml_reading.h"

namespace strata::s3 {

using bucket_config::malformed;
using bucket_config::parse_root;
using bucket_config::read_children;
using bucket_config::take_once;

// Whether S3 takes the document only with Content-MD5 or a checksum of it.
enum class Integrity { kRequired, kOptional };

// Reads and verifies the whole request body, and reports its ignored elements.
// MissingRequestBodyError if there is none.
[[nodiscard]] async::Task<Result<std::string>> read_document(
    const Call& call, size_t bytes_max, Integrity integrity = Integrity::kOptional);

// Reads a configuration document and parses it.
template <typename T>
[[nodiscard]] async::Task<Result<T>> read_parsed(const Call& call,
                                                 Result<T> (*parse)(std::string_view)) {
  CO_TRY_ASSIGN(const std::string document,
                co_await read_document(call, kConfigurationXmlBytesMax));
  co_return parse(document);
}

}  // namespace strata::s3
