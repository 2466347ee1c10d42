// HttpClient: libcurl options, callbacks, and the pool of idle connections.
#include "blockdev/volume/snapshot/s3_backend/http_client.h"

#include <curl/curl.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/net/http_client/curl_util.h"

namespace strata::s3_backend {
namespace {

constexpr long kConnectSecondsMax = 10;
// A transfer that stays below this rate for this long has failed.
constexpr long kStallBytesPerSecond = 1024;
constexpr long kStallSeconds = 20;
constexpr long kTransferSecondsMax = 600;
constexpr std::chrono::seconds kStopGrace{2};
constexpr std::chrono::seconds kIdleConnectionMax{5};
constexpr size_t kIdleHandlesMax = 16;
constexpr size_t kResponseHeadBytesMax = 64 * kKiB;

}  // namespace

// The state of one request, for libcurl's callbacks.
struct HttpClient::Transfer {
  HttpClient& client;
  size_t bytes_max = 0;
  SteadyTime began = std::chrono::steady_clock::now();
  size_t head_bytes = 0;
  Response response = {};

  static size_t on_head(char* /*data*/, size_t /*one*/, size_t bytes, void* user) {
    Transfer& self = *static_cast<Transfer*>(user);
    self.head_bytes += bytes;
    return self.head_bytes <= kResponseHeadBytesMax ? bytes : 0;
  }
  static size_t on_body(char* data, size_t /*one*/, size_t bytes, void* user) {
    Transfer& self = *static_cast<Transfer*>(user);
    self.response.too_large = bytes > self.bytes_max - self.response.body.size();
    if (self.response.too_large) return 0;
    self.response.body.append(data, bytes);
    return bytes;
  }
  // Called at least once a second.
  static int on_progress(void* user, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
    const Transfer& self = *static_cast<Transfer*>(user);
    return self.client.must_abort(self.began) ? 1 : 0;
  }
};

HttpClient::HttpClient(HostPort address, bool tls)
    : address_(std::move(address)), tls_(tls), authorities_(http_client::find_ca_bundle()) {}

std::string HttpClient::host() const {
  std::string text = address_.to_string();
  if (address_.port == (tls_ ? 443 : 80)) text.resize(text.rfind(':'));
  return text;
}

Result<HttpClient::Handle> HttpClient::take_handle() {
  const MutexLock lock(mutex_);
  if (aborted_) return Error(Code::kClosed, "the server stops");
  if (!idle_.empty()) {
    Handle handle = std::move(idle_.back().handle);
    idle_.pop_back();
    return handle;
  }
  return http_client::new_handle();
}

void HttpClient::keep_handle(Handle handle) {
  // Drops the options, which point into the request; the connection stays.
  curl_easy_reset(handle.get());
  const MutexLock lock(mutex_);
  if (idle_.size() == kIdleHandlesMax) return;
  idle_.push_back({std::move(handle), std::chrono::steady_clock::now()});
}

void HttpClient::close_idle() {
  const SteadyTime limit = std::chrono::steady_clock::now() - kIdleConnectionMax;
  const MutexLock lock(mutex_);
  std::erase_if(idle_, [limit](const Idle& one) { return one.since < limit; });
}

void HttpClient::set_connection_options(void* handle) const {
  http_client::set_common_options(handle, authorities_, tls_, address_.is_loopback());
  curl_easy_setopt(handle, CURLOPT_CONNECTTIMEOUT, kConnectSecondsMax);
  curl_easy_setopt(handle, CURLOPT_LOW_SPEED_LIMIT, kStallBytesPerSecond);
  curl_easy_setopt(handle, CURLOPT_LOW_SPEED_TIME, kStallSeconds);
  curl_easy_setopt(handle, CURLOPT_TIMEOUT, kTransferSecondsMax);
}

Result<HttpClient::Response> HttpClient::send(const Request& request) {
  TRY_ASSIGN(const http_client::CurlHeaders headers, http_client::header_list(request.headers));
  TRY_ASSIGN(Handle handle, take_handle());
  CURL* const curl = handle.get();
  set_connection_options(curl);
  const std::string url = fmt::format("{}://{}{}", tls_ ? "https" : "http", host(), request.target);
  curl_easy_setopt(curl, CURLOPT_URL, url.c_str());
  curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request.method.c_str());
  curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers.get());
  if (request.method == "HEAD") curl_easy_setopt(curl, CURLOPT_NOBODY, 1L);
  if (request.method == "PUT") {
    const void* const body = request.body.data();
    curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE,
                     static_cast<curl_off_t>(request.body.size()));
    // With a null pointer libcurl would read the standard input.
    curl_easy_setopt(curl, CURLOPT_POSTFIELDS, body == nullptr ? "" : body);
  }
  Transfer transfer{.client = *this, .bytes_max = request.response_bytes_max};
  std::array<char, CURL_ERROR_SIZE> detail{};
  curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, detail.data());
  curl_easy_setopt(curl, CURLOPT_HEADERFUNCTION, Transfer::on_head);
  curl_easy_setopt(curl, CURLOPT_HEADERDATA, &transfer);
  curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, Transfer::on_body);
  curl_easy_setopt(curl, CURLOPT_WRITEDATA, &transfer);
  curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, Transfer::on_progress);
  curl_easy_setopt(curl, CURLOPT_XFERINFODATA, &transfer);
  curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
  const CURLcode code = curl_easy_perform(curl);
  long status = 0;
  curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
  keep_handle(std::move(handle));
  if (code != CURLE_OK && !transfer.response.too_large) {
    return http_client::transfer_error(code, detail.data());
  }
  transfer.response.status = static_cast<int>(status);
  return std::move(transfer.response);
}

bool HttpClient::must_abort(SteadyTime began) {
  const MutexLock lock(mutex_);
  if (stopped_ && std::chrono::steady_clock::now() > std::max(began, *stopped_) + kStopGrace) {
    aborted_ = true;
  }
  return aborted_;
}

bool HttpClient::pause(Duration time) {
  UniqueLock lock(mutex_);
  return !stopping_.wait_for(lock, time,
                             [this]() REQUIRES(mutex_) { return stopped_.has_value(); });
}

void HttpClient::stop() {
  const MutexLock lock(mutex_);
  if (!stopped_) stopped_ = std::chrono::steady_clock::now();
  stopping_.notify_all();
}

}  // namespace strata::s3_backend
