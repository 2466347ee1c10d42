// TransferBody: streams an upload and verifies the checksums sent with it. On a mismatch it fails
// instead of reporting the end of the stream.
//
// It also unpacks structured bodies (XSM/1.0), in which newer clients send a checksum after each
// piece. Source: "Put Blob", "x-ms-structured-body". Thread rule: used by one task at a time.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "common/base/digest/checksum.h"
#include "common/base/result.h"
#include "common/net/http/message.h"
#include "common/runtime/async/byte_source.h"

namespace strata::azure {

inline constexpr std::string_view kStructuredForm = "XSM/1.0; properties=crc64";
// Whether the request has x-ms-structured-body. InvalidHeaderValue for an unknown format.
[[nodiscard]] Result<bool> is_structured(const http::Headers& headers);

// The checksums and length that a request declares for its body.
struct ExpectedBody {
  std::string md5;    // raw; empty: not stated
  std::string crc64;  // raw, in digest::Hasher's byte order
  bool structured = false;
  std::optional<uint64_t> bytes;  // of the content, if known
};
// Content-MD5, x-ms-content-crc64, x-ms-structured-body. InvalidMd5, InvalidHeaderValue,
// BothCrc64AndMd5HeaderPresent.
[[nodiscard]] Result<ExpectedBody> expected_body(const http::RequestHead& head);
// The same for data that the server reads from a URL: x-ms-source-content-md5 and -crc64.
[[nodiscard]] Result<ExpectedBody> expected_source(const http::Headers& headers);

// Formats the raw output of our CRC-64 hasher as Azure writes it.
[[nodiscard]] std::string crc64_text(std::string raw);

class TransferBody final : public async::ByteSource {
 public:
  // raw outlives this.
  TransferBody(async::ByteSource& raw, ExpectedBody stated);
  ~TransferBody() override;
  [[nodiscard]] async::Task<Result<Bytes>> next() override;
  // Adds the response headers that confirm the transfer. Call it after the end of the stream.
  void add_headers(http::Headers& headers) const;

 private:
  class Unpacker;
  async::ByteSource& raw_;
  const ExpectedBody stated_;
  std::unique_ptr<Unpacker> unpacker_;   // null: the body is the content
  std::unique_ptr<digest::Hasher> md5_;  // null: none was stated
  std::unique_ptr<digest::Hasher> crc64_;
  std::string crc64_value_;
};

}  // namespace strata::azure
