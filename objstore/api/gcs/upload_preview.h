// UploadPreview: peeks at an upload's body for the object name, which fault rules and rate limits
// need before the operation runs.
#pragma once

#include <optional>
#include <string>

#include "common/gateway/parameters.h"
#include "common/net/http/message.h"
#include "common/runtime/async/byte_source.h"

namespace strata::gcs {

// Yields the whole body, including the bytes that were read to find the name.
class UploadPreview final : public async::ByteSource {
 public:
  // The body outlives this.
  explicit UploadPreview(async::ByteSource& body) noexcept : body_(body) {}

  // Call it once, before next(). Returns an empty name if none is found, and leaves the error to
  // the operation. Both arguments outlive the task.
  [[nodiscard]] async::Task<std::string> find_name(const http::RequestHead& head,
                                                   const gateway::Parameters& query);
  [[nodiscard]] async::Task<Result<Bytes>> next() override;

 private:
  [[nodiscard]] async::Task<Result<std::string>> read_json(const http::RequestHead& head,
                                                           bool multipart);

  async::ByteSource& body_;
  bool looking_ = false;
  std::string seen_;
  bool seen_given_ = false;
  std::optional<Result<Bytes>> end_;  // end of stream or error, if find_name() reached it
};

}  // namespace strata::gcs
