// Parses and validates the request line and headers (the "head") before any of the body is read.
//
// It is strict wherever two parsers could disagree (request smuggling, RFC 9112 section 11.2).
// Ambiguous input is rejected with a status and a reason, and the connection is then closed.
//
// Thread rule: values; one thread at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/net/http/message.h"

namespace strata::http {

// Why a head was not accepted. `why` is a sentence for people, in static storage.
struct Refusal {
  int status = 400;
  std::string_view why;
};

// Finds the end of a head in bytes that arrive piece by piece; every byte is looked at once.
class HeadScanner {
 public:
  // bytes_max: the longest head, its empty line included. Beyond: 414 in the request line, else
  // 431.
  explicit HeadScanner(size_t bytes_max) noexcept : bytes_max_(bytes_max) {}

  enum class State { kMore, kComplete, kRefused };
  // buffer: everything received since the head began; between calls it only grows.
  // Refuses at once what can no longer become a head: a bare LF, a header folded over lines, a
  // first byte that starts no method (a TLS client), too many bytes.
  [[nodiscard]] State scan(std::string_view buffer) noexcept;

  // After kComplete: bytes of the head with its empty line, and one empty line before it.
  [[nodiscard]] size_t head_size() const noexcept { return head_size_; }
  // After kRefused.
  [[nodiscard]] const Refusal& refusal() const noexcept { return refusal_; }

 private:
  [[nodiscard]] State refuse(int status, std::string_view why) noexcept;

  size_t bytes_max_;
  size_t line_begin_ = 0;
  size_t scanned_ = 0;
  size_t lines_ = 0;
  size_t head_size_ = 0;
  Refusal refusal_;
};

// Parses a complete head, as HeadScanner delimits it, into `out` (whatever it held before is
// replaced). On refusal `out` holds what was understood so far and must not be served.
//
// Boost.Beast parses; what it lets through is validated here. Refused, beside bad syntax: a
// missing, repeated, empty or malformed Host, or one that differs from the authority of an absolute
// target (400); Content-Length repeated (even identically), not plain digits, above 2^63-1, or
// together with Transfer-Encoding (400); Transfer-Encoding repeated or in HTTP/1.0 (400) or other
// than exactly "chunked" (501); more than headers_max headers (431); versions other than 1.0
// and 1.1 (505). An Expect other than 100-continue is ignored. Targets are paths ("/...") or
// absolute http URIs, whose path is taken; "*" and authority targets are refused (400).
[[nodiscard]] std::optional<Refusal> parse_head(std::string_view head, size_t headers_max,
                                                RequestHead& out);

}  // namespace strata::http
