// libcurl helpers shared by the HTTP clients: handles, CA bundle, proxy policy, headers and errors.
#pragma once

#include <curl/curl.h>

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/result.h"

namespace strata::http_client {

using CurlHandle = std::unique_ptr<void, void (*)(void*)>;
using CurlHeaders = std::unique_ptr<curl_slist, void (*)(curl_slist*)>;

// Whether libcurl can be used; the first call prepares it.
[[nodiscard]] bool start_curl();
[[nodiscard]] Result<CurlHandle> new_handle();
// The file of trusted certificates; empty: libcurl's default.
[[nodiscard]] std::string find_ca_bundle();
// HTTP/1.1 without signals. A proxy could cache or replace plain-text responses, and its loopback
// is not ours: so only TLS to another machine may use the one that the environment names.
void set_common_options(CURL* handle, const std::string& ca_bundle, bool tls, bool loopback);
// Builds the header list, suppressing libcurl's own Expect and Content-Type. kInvalidArgument for a
// line break.
[[nodiscard]] Result<CurlHeaders> header_list(
    const std::vector<std::pair<std::string, std::string>>& headers);
// detail: libcurl's error buffer.
[[nodiscard]] Error transfer_error(CURLcode code, std::string_view detail);

}  // namespace strata::http_client
