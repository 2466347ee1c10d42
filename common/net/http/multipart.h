// A streaming parser for multipart bodies (RFC 2046), used for forms, Google's uploads and batches.
//
// Data is passed on as it arrives; only a part's headers are buffered.
//
// Thread rule: a value; one thread at a time.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/result.h"
#include "common/net/http/message.h"
#include "common/runtime/async/byte_source.h"

namespace strata::http {

inline constexpr size_t kBoundaryBytesMax = 70;

// Parses "kind; name=value; ...", as in Content-Type and Content-Disposition. The kind becomes the
// first name, without a value. Names are lower-cased. Nullopt for unterminated quotes or duplicate
// names.
[[nodiscard]] std::optional<Headers> parse_header_parameters(std::string_view value);

// The boundary that a Content-Type of this kind ("multipart/mixed") names: 1 to 70 of the
// characters that RFC 2046 allows. kInvalidArgument for another type or a bad boundary.
[[nodiscard]] Result<std::string> boundary_of(std::string_view content_type, std::string_view kind);

class MultipartScanner {
 public:
  static constexpr size_t kPartHeadBytesMax = 4 * kKiB;  // the header lines of one part
  static constexpr size_t kPreambleBytesMax = kKiB;      // what may come before the first boundary
  static constexpr size_t kPartsMax = 1000;

  // Some cloud clients end lines with a bare LF. kAutoDetect detects that from the first boundary.
  enum class Lines : bool { kCrLf, kAutoDetect };

  enum class EventType {
    kNeedMore,  // all of the input was used
    kPart,      // a part begins: headers()
    kData,      // bytes of it
    kPartEnd,
    kEnd,  // the last boundary: what follows belongs to no part
  };
  struct Event {
    EventType type = EventType::kNeedMore;
    Bytes data{};  // kData: of the input or of the scanner, until the next call
  };

  MultipartScanner(std::string_view boundary, Lines lines);

  // The next event, `input` advanced past what it took. kInvalidArgument for what is malformed and
  // for a transfer encoding, kTooLarge beyond a bound; after an error the scanner is not used
  // again.
  [[nodiscard]] Result<Event> next(Bytes& input);
  // The headers of the current part.
  [[nodiscard]] const Headers& headers() const noexcept { return headers_; }

 private:
  enum class State { kData, kDelimiter, kHead, kEnd };

  // Each of these may consume input without producing an event.
  [[nodiscard]] Event scan_data(Bytes& input);
  [[nodiscard]] Result<Event> scan_delimiter(char byte);
  [[nodiscard]] Result<Event> scan_head(char byte);
  [[nodiscard]] Status add_head_line(std::string_view line);
  // Starts a part's data. A delimiter may follow at once, sharing the previous line's line end.
  void begin_data();

  const Lines lines_;
  std::string delimiter_;  // a line end, "--" and the boundary
  State state_ = State::kData;
  size_t matched_ = 0;  // bytes of the delimiter that were seen and are held back
  size_t implied_ = 0;  // leading bytes of the match that are not data on a mismatch
  size_t parts_ = 0;
  size_t head_bytes_ = 0;  // of the part's head, or of the preamble
  std::string line_;
  Headers headers_;
};

inline constexpr std::string_view kPartTooLongReason = "part_too_long";

// Runs a MultipartScanner over a ByteSource.
// Thread rule: used by one task at a time.
class MultipartReader {
 public:
  static constexpr size_t kEpilogueBytesMax = kKiB;

  // raw outlives this.
  MultipartReader(async::ByteSource& raw, std::string_view boundary, MultipartScanner::Lines lines)
      : raw_(raw), scanner_(boundary, lines) {}

  // Never kNeedMore: a body that ends before its last boundary is malformed.
  [[nodiscard]] async::Task<Result<MultipartScanner::Event>> next();
  [[nodiscard]] const Headers& headers() const noexcept { return scanner_.headers(); }
  // After kPart: all of its data. kTooLarge with kPartTooLongReason beyond so many bytes.
  [[nodiscard]] async::Task<Result<std::string>> read_part(size_t bytes_max);
  // After kEnd: reads the body to its end, where its checksums are verified.
  [[nodiscard]] async::Task<Status> read_end();

 private:
  async::ByteSource& raw_;
  MultipartScanner scanner_;
  Bytes input_;
};

}  // namespace strata::http
