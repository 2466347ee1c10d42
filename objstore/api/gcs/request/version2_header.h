// Parses a signature of Version 2 in the Authorization header: Google's "GOOG1 KEY:SIGNATURE", or
// "AWS KEY:SIGNATURE" of S3's clients. Pure functions, safe from any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "common/net/http/message.h"
#include "common/runtime/io/clock.h"

namespace strata::gcs {

struct Version2Claim {
  std::string access_key;
  std::string signature;           // base64
  std::vector<std::string> texts;  // one of these was signed: clients differ
  bool of_s3 = false;
};

[[nodiscard]] bool is_version2_header(std::string_view authorization) noexcept;
// Fails if the header is malformed, if the request's date is missing or too far off, or if
// something that the signature does not cover would change what the request does.
// bucket_in_host: the bucket that the request acts on, if its host names that.
[[nodiscard]] Result<Version2Claim> parse_version2_header(const http::RequestHead& head,
                                                          const io::Clock& clock,
                                                          std::string_view bucket_in_host = {});

}  // namespace strata::gcs
