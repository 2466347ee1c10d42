// S3Client: signed calls to one bucket of another S3 endpoint, with retries.
//
// Thread rule: from any thread; calls block.
#pragma once

#include <string>

#include "blockdev/volume/snapshot/s3_backend/s3_backend.h"
#include "common/base/mutex.h"
#include "common/net/http_client/http_client.h"

namespace strata::s3_backend {

class S3Client {
 public:
  struct Call {
    std::string method;
    std::string key = {};    // below the endpoint's prefix; empty: the bucket itself
    std::string query = {};  // encoded and sorted
    Bytes body = {};
    bool if_absent = false;
    size_t response_bytes_max = 0;  // an error document is accepted regardless
  };
  struct Reply : http_client::Reply {
    // From S3's error document, which may come with any status. Empty if the body is not one.
    std::string code = {};
    std::string message = {};
    [[nodiscard]] bool succeeded() const {
      return (status == 200 || status == 204) && code.empty();
    }
  };

  // The clock outlives this.
  S3Client(S3Endpoint endpoint, const io::Clock& clock);

  // Repeats the call while it fails in a way that may be temporary. Returns the last response,
  // whatever its status, or why there was none: never kNotFound.
  [[nodiscard]] Result<Reply> call(const Call& call);
  [[nodiscard]] http_client::HttpClient& http() noexcept { return http_; }
  [[nodiscard]] const std::string& prefix() const noexcept { return endpoint_.prefix; }
  // For messages.
  [[nodiscard]] std::string name() const;

 private:
  [[nodiscard]] Result<Reply> attempt(const Call& call, const sigv4::Keys& keys);
  [[nodiscard]] sigv4::Keys keys();
  // Reads the keys again, since temporary ones get replaced. True if they differ from `refused`.
  [[nodiscard]] bool reload_keys(const sigv4::Keys& refused);

  const S3Endpoint endpoint_;
  const io::Clock& clock_;
  const uint64_t attempts_max_;
  http_client::HttpClient http_;
  Mutex mutex_;
  sigv4::Keys keys_ GUARDED_BY(mutex_);
};

}  // namespace strata::s3_backend
