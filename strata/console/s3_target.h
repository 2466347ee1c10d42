// Translates a request to /console/s3 for S3, and makes the response safe for a browser.
//
// The path comes in the query (strata-path=, decoded once), because browsers fold ".." in the path
// of an address, and keys may hold anything.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/net/http/message.h"

namespace strata::app {

struct S3Target {
  std::string path;   // as S3 clients encode it
  std::string query;  // without the console's own parameter
};
// kInvalidArgument without a path, or with one that is not encoded well.
[[nodiscard]] Result<S3Target> read_s3_target(std::string_view query);

// The headers to forward to S3: a fixed list of standard ones, and x-amz-* unless used for signing.
[[nodiscard]] http::Headers headers_for_s3(const http::Headers& from_browser);

// Objects are untrusted content on the console's origin, so their scripts must not run. Only
// images, video, audio, PDF and plain text are displayed, and only on request
// (response-content-disposition=inline). Everything else is downloaded.
void sanitize_response(const S3Target& target, std::string_view method, http::ResponseHead& head);

// "attachment" with the last part of the path as the file's name (RFC 6266).
[[nodiscard]] std::string attachment_named(std::string_view decoded_path);

}  // namespace strata::app
