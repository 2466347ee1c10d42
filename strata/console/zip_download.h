// Handles /console/zip, which streams a bucket's objects as one ZIP archive of any size.
//
// Each object is read as the session's key could read it. What cannot be read is named in a text
// file at the archive's end; an object that fails on the way truncates the response, which browsers
// report as a failed download.
//
// Thread rule: any loop.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/net/http/server.h"
#include "strata/console/signed_calls.h"

namespace strata::app {

struct ZipSpec {
  std::string bucket;
  std::string folder;                 // prefix removed from the names in the archive
  std::vector<std::string> prefixes;  // each selects all keys with that prefix
  std::vector<std::string> keys;
};
// A form with bucket, folder, and any number of prefix and key. Each value is percent-encoded once
// more than forms are, because browsers change line ends in fields. kInvalidArgument says what is
// wrong.
[[nodiscard]] Result<ZipSpec> parse_zip_spec(std::string_view form);

// All outlive the response.
[[nodiscard]] gateway::ResponseTask handle_zip(const gateway::Request& request,
                                               const SignedCalls& calls, const sigv4::Keys& keys);

}  // namespace strata::app
