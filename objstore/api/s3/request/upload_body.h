// UploadBody: streams an authenticated request's body while verifying its framing, chunk
// signatures, length, SHA-256, checksum and Content-MD5.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/digest/checksum.h"
#include "common/runtime/async/byte_source.h"
#include "objstore/api/s3/request/authenticator.h"
#include "objstore/api/s3/request/aws_chunked_body.h"
#include "objstore/api/s3/request/claimed_checksum.h"
#include "objstore/object/object_store.h"

namespace strata::s3 {

// Whether x-amz-checksum-* covers the body or, in CompleteMultipartUpload, the whole object.
enum class ChecksumMeaning { kOfBody, kOfObject };

class UploadBody final : public async::ByteSource {
 public:
  // request and raw outlive the body. EntityTooLarge, before any read, if the length exceeds
  // bytes_max. MissingContentLength if the length is unknown, except for a form's file.
  [[nodiscard]] static Result<std::unique_ptr<UploadBody>> open(
      const VerifiedRequest& request, async::ByteSource& raw, uint64_t bytes_max,
      ChecksumMeaning meaning = ChecksumMeaning::kOfBody);

  // The stream ends successfully only if every check passed.
  [[nodiscard]] async::Task<Result<Bytes>> next() override { return pass_on(upstream_->next()); }
  [[nodiscard]] async::Task<Result<Bytes>> next_into(async::BufferProvider& provider) override {
    return pass_on(upstream_->next_into(provider));
  }

  // Absent for the file of a form.
  [[nodiscard]] std::optional<uint64_t> size_bytes() const noexcept { return size_bytes_; }
  // Whether the request carries a checksum or Content-MD5 of its body.
  [[nodiscard]] bool has_integrity_check() const noexcept { return md5_ || checksum_; }
  // The verified checksum, to be stored; valid after the end. This outlives the function.
  [[nodiscard]] object::ChecksumsAtEnd checksums_at_end();
  // Computes S3's default checksum if the request declares none. Call it before next().
  void add_default_checksum();

 private:
  UploadBody() = default;
  // Counts and hashes the next piece.
  [[nodiscard]] async::Task<Result<Bytes>> pass_on(async::Task<Result<Bytes>> next);
  [[nodiscard]] Status verify_end();
  [[nodiscard]] Status verify_checksum();

  async::ByteSource* upstream_ = nullptr;
  std::unique_ptr<AwsChunkedBody> chunked_;
  std::optional<uint64_t> size_bytes_;
  uint64_t seen_bytes_ = 0;
  std::optional<std::string> expected_md5_;
  std::optional<std::string> expected_sha256_;
  std::optional<ClaimedChecksum> claimed_;
  std::unique_ptr<digest::Hasher> md5_;
  std::unique_ptr<digest::Hasher> sha256_;
  std::unique_ptr<digest::Hasher> checksum_;
  std::unique_ptr<digest::Hasher> default_checksum_;
  std::vector<object::StoredChecksum> verified_;
};

}  // namespace strata::s3
