// HttpClient: blocking HTTP and HTTPS requests to one server, through libcurl. It keeps connections
// open, verifies certificates, and follows no redirect.
//
// Thread rule: from any thread that may block.
#pragma once

#include <condition_variable>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/base/parse.h"
#include "common/base/result.h"

namespace strata::s3_backend {

class HttpClient {
 public:
  struct Request {
    std::string method;  // GET, HEAD, PUT or DELETE
    std::string target;  // path and query, percent-encoded
    std::vector<std::pair<std::string, std::string>> headers;
    Bytes body;                     // of a PUT
    size_t response_bytes_max = 0;  // of the response's body
  };
  struct Response {
    int status = 0;
    std::string body;
    bool too_large = false;  // `body` holds only the beginning
  };

  HttpClient(HostPort address, bool tls);

  // One attempt. kIo and kTimeout: the name look-up or the connection failed, and another attempt
  // may succeed. kPermissionDenied: the certificate is not trusted. kClosed: see stop().
  [[nodiscard]] Result<Response> send(const Request& request);
  // Waits between two attempts. False, at once, after stop().
  [[nodiscard]] bool pause(Duration time);
  // From now on a request has two seconds. Once one has taken longer, all fail with kClosed.
  void stop();
  // Closes the connections that were not used for some seconds.
  void close_idle();
  // The value of the Host header.
  [[nodiscard]] std::string host() const;

 private:
  struct Transfer;
  // A handle of libcurl with its connection.
  using Handle = std::unique_ptr<void, void (*)(void*)>;
  struct Idle {
    Handle handle;
    SteadyTime since;
  };
  [[nodiscard]] Result<Handle> take_handle();
  void keep_handle(Handle handle);
  void set_connection_options(void* handle) const;
  [[nodiscard]] bool must_abort(SteadyTime began);

  const HostPort address_;
  const bool tls_;
  const std::string authorities_;  // file of trusted certificates; empty: libcurl's default
  Mutex mutex_;
  std::condition_variable stopping_;
  std::optional<SteadyTime> stopped_ GUARDED_BY(mutex_);
  bool aborted_ GUARDED_BY(mutex_) = false;
  std::vector<Idle> idle_ GUARDED_BY(mutex_);
};

}  // namespace strata::s3_backend
