// RelatedBody: reads a multipart/related upload, which has JSON metadata followed by object data.
//
// Thread rule: used by one task at a time.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/net/http/multipart.h"
#include "common/runtime/async/byte_source.h"

namespace strata::gcs {

class RelatedBody final : public async::ByteSource {
 public:
  static constexpr size_t kHeadBytesMax = 64 * kKiB;  // of the JSON

  // The raw body outlives this.
  RelatedBody(async::ByteSource& raw, std::string_view boundary)
      : parts_(raw, boundary, http::MultipartScanner::Lines::kAutoDetect) {}

  // Reads up to the start of the object data. Call it once, before next().
  [[nodiscard]] async::Task<Status> read_head();
  [[nodiscard]] const std::string& json() const noexcept { return json_; }
  // The data part's Content-Type; empty if it has none.
  [[nodiscard]] std::string_view content_type() const noexcept {
    return parts_.headers().get("content-type");
  }

  // Fails with `invalid` at the end if the closing boundary is missing or a third part follows.
  [[nodiscard]] async::Task<Result<Bytes>> next() override;

 private:
  [[nodiscard]] async::Task<Status> expect(http::MultipartScanner::EventType wanted);

  http::MultipartReader parts_;
  std::string json_;
};

}  // namespace strata::gcs
