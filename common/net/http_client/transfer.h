// Transfer: one request on a libcurl handle. Every rule for outside servers is applied here.
#pragma once

#include <array>
#include <functional>
#include <memory>

#include "common/net/http_client/curl_functions.h"
#include "common/net/http_client/http_client.h"

namespace strata::http_client {

using CurlHandle = std::unique_ptr<void, void (*)(void*)>;

[[nodiscard]] Result<CurlHandle> new_handle();
// The file of trusted certificates; empty: libcurl's default.
[[nodiscard]] std::string find_ca_bundle();
[[nodiscard]] Error client_stopped();

// It must not move after prepare(). Thread rule: one thread at a time.
class Transfer {
 public:
  // The request outlives this.
  Transfer(CurlHandle curl, const Request& request) : handle(std::move(curl)), request_(request) {}

  // Sets the handle's options. kInvalidArgument for a bad URL, or a line break in a header.
  [[nodiscard]] Status prepare(const std::string& ca_bundle);
  // Call it once libcurl has ended the request with that code.
  [[nodiscard]] Result<Reply> outcome(CURLcode code);

  CurlHandle handle;
  std::function<bool()> must_abort;  // optional; asked at least once a second

 private:
  [[nodiscard]] Status set_headers();
  static size_t on_head(char* data, size_t one, size_t bytes, void* user);
  static size_t on_body(char* data, size_t one, size_t bytes, void* user);

  const Request& request_;
  std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers_{nullptr, libcurl().slist_free_all};
  std::array<char, CURL_ERROR_SIZE> detail_{};
  size_t head_bytes_ = 0;
  Reply reply_;
};

}  // namespace strata::http_client
