// AwsChunkedBody: decodes an aws-chunked body and verifies its chunk signatures, unless the
// request's own signature was not checked (AuthenticatorOptions::open_key).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/auth/sigv4/chunk_signer.h"
#include "common/auth/sigv4/chunked_decoder.h"
#include "common/base/digest/checksum.h"
#include "common/runtime/async/byte_source.h"
#include "objstore/api/s3/request/authenticator.h"

namespace strata::s3 {

// Data is passed on before its chunk's signature is verified, so the consumer must not publish
// anything until the stream has ended.
class AwsChunkedBody final : public async::ByteSource {
 public:
  // upstream outlives this. trailer: the name announced by x-amz-trailer, empty for none; the body
  // must end with exactly that one.
  AwsChunkedBody(async::ByteSource& upstream, const VerifiedRequest& request,
                 uint64_t decoded_bytes, std::string trailer);

  // Fails with SignatureDoesNotMatch, IncompleteBody, MalformedTrailerError or sigv4's reasons.
  [[nodiscard]] async::Task<Result<Bytes>> next() override;

  // The value of the announced trailer; valid after the end of the stream.
  [[nodiscard]] const std::string& trailer_value() const noexcept { return trailer_value_; }

 private:
  [[nodiscard]] Status handle(const sigv4::ChunkedDecoder::Event& event);
  [[nodiscard]] Status verify_chunk();
  [[nodiscard]] Status verify_end();

  async::ByteSource& upstream_;
  sigv4::ChunkedDecoder decoder_;
  std::optional<sigv4::ChunkSigner> signer_;
  const bool signed_trailer_;
  const uint64_t decoded_bytes_;
  const std::string trailer_;
  std::string trailer_value_;
  Bytes input_;
  std::unique_ptr<digest::Hasher> chunk_hash_;
  std::string chunk_signature_;
};

}  // namespace strata::s3
