// HttpClient: HTTP and HTTPS requests to other servers, through libcurl. Connections are reused.
// Certificates are verified, no redirect is followed, and only HTTPS to another machine goes
// through a proxy of the environment.
//
// Thread rule: post() and deliver() on any event loop; they share one thread, which starts with the
// first of them. The rest on any thread. It must outlive all pending requests.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/deadline.h"
#include "common/base/result.h"
#include "common/runtime/async/task.h"

namespace strata::http_client {

inline constexpr size_t kUrlBytesMax = 2048;
inline constexpr size_t kReplyBytesMax = 256 * kKiB;  // of a body; the rest is not read
inline constexpr size_t kPostsMax = 512;              // concurrent requests
inline constexpr std::chrono::seconds kPostTimeMax{15};

// A parsed HTTP or HTTPS URL.
struct Url {
  bool tls = false;
  std::string host;   // with the port, if the address names one
  std::string path;   // "/" at least
  std::string query;  // without the "?"
};
// kInvalidArgument for all but http:// and https://. The error does not repeat the address, of
// which any part may be a secret. kIo if libcurl cannot be loaded.
[[nodiscard]] Result<Url> parse_url(std::string_view text, size_t bytes_max = kUrlBytesMax);

struct Timeouts {
  std::chrono::seconds connect{5};
  std::chrono::seconds total = kPostTimeMax;
  std::chrono::seconds stall{0};  // spent below 1 KiB/s; 0: no limit
};

struct Request {
  std::string url{};
  std::vector<std::pair<std::string, std::string>> headers{};  // none is added but Content-Length
  std::string body{};
  std::string client_certificate{};  // files in PEM; empty: none
  std::string client_key{};
  std::string method = "POST";  // only POST and PUT have a body
  Bytes borrowed_body{};        // in place of `body`, to save a copy
  size_t reply_bytes_max = kReplyBytesMax;
  Timeouts timeouts{};
  const std::atomic<bool>* cancelled = nullptr;  // see HttpClient::cancel; outlives the request
};

struct Reply {
  int status = 0;
  std::string body{};
  bool too_large = false;  // `body` holds only the beginning
};

// Reasons of errors. Without one, a failure says nothing about the request.
// The server has rejected this request, and may accept another.
inline constexpr std::string_view kReasonRejected = "request_rejected";
// The request was sent, and either it or the server's state caused the failure.
inline constexpr std::string_view kReasonUnserved = "request_unserved";
// kIo for a status outside 200 to 299.
[[nodiscard]] Status check_status(int status);

class HttpClient {
 public:
  HttpClient();
  ~HttpClient();
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;

  // One attempt; any status is a reply. kIo, kTimeout; kPermissionDenied for a certificate that is
  // not trusted; kBusy at kPostsMax; kClosed after stop(). Errors hold no path, query or header.
  [[nodiscard]] async::Task<Result<Reply>> post(Request request);
  // The same, but a status outside 200 to 299 is kIo.
  [[nodiscard]] async::Task<Status> deliver(Request request);
  // Sets the flag. Posts that have it as Request::cancelled end with kClosed while it is set.
  void cancel(std::atomic<bool>& flag);
  // Like post(), but it blocks.
  [[nodiscard]] Result<Reply> send(const Request& request);
  // Blocks between two attempts. False, at once, after stop().
  [[nodiscard]] bool pause(Duration time);
  // Closes the connections that send() has not used for some seconds.
  void close_idle();
  // Aborts the posts in flight; later ones fail at once. From now on a send() has two seconds, and
  // once one has taken longer, all fail.
  void stop();

 private:
  class Engine;
  std::unique_ptr<Engine> engine_;
};

}  // namespace strata::http_client
