// ChunkedDecoder: decodes "Transfer-Encoding: chunked" (RFC 9112 section 7.1).
//
// Boost.Beast parses, and stricter checks are added here: CRLF only, no folded lines, at most
// kSizeDigitsMax digits in a size, nothing between the size and ';' or CRLF. Chunk extensions and
// trailers are validated, bounded and dropped. A trailer that would change framing, routing or
// authentication is rejected.
//
// Thread rule: a value; one thread at a time.
#pragma once

#include <cstdint>
#include <memory>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::http {

class ChunkedDecoder {
 public:
  ChunkedDecoder() noexcept;
  ChunkedDecoder(ChunkedDecoder&&) noexcept;
  ChunkedDecoder& operator=(ChunkedDecoder&&) noexcept;
  ~ChunkedDecoder();

  static constexpr size_t kSizeDigitsMax = 16;
  // Limits extension bytes per body, so that tiny chunks cannot carry unbounded extensions.
  static constexpr uint64_t kExtensionBytesMax = 16 * kKiB;
  static constexpr size_t kTrailerBytesMax = 8 * kKiB;
  static constexpr size_t kTrailerFieldsMax = 32;

  struct Step {
    size_t consumed = 0;  // input bytes used, including `data`
    Bytes data;           // the next bytes of the body: a part of the input, perhaps empty
  };
  // Decodes up to the end of one run of body bytes or of the input. With empty data, either done()
  // or all of the input was consumed. kInvalidArgument for malformed input, kTooLarge beyond a
  // bound; after an error the decoder is not used again.
  [[nodiscard]] Result<Step> step(Bytes input);

  // Whether the last chunk and the trailers have been consumed. Bytes after them belong to
  // the next message.
  [[nodiscard]] bool done() const noexcept;

 private:
  class Parser;
  std::unique_ptr<Parser> parser_;  // made with the first bytes: few bodies are chunked
};

}  // namespace strata::http
