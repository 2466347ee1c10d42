// Drives Beast's chunk parser and adds the checks that it lacks.
#include "common/net/http/chunked_body.h"

#include <algorithm>
#include <array>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/parse.h"
#include "common/net/http/beast_parser.h"
#include "common/net/http/syntax.h"

namespace strata::http {
namespace {

constexpr uint64_t kChunkSizeMax = std::numeric_limits<int64_t>::max();
// Beast mishandles a partial last chunk, so it is not fed again until this many bytes are there.
constexpr size_t kLastChunkMin = 5;
constexpr std::string_view kHexDigits = "0123456789abcdefABCDEF";

// RFC 9110 section 6.5.1: headers that frame, route, authenticate, modify the request or describe
// how to read the content must not come after it.
constexpr std::array<std::string_view, 18> kForbiddenTrailers = {"authorization",
                                                                 "cache-control",
                                                                 "connection",
                                                                 "content-encoding",
                                                                 "content-length",
                                                                 "content-range",
                                                                 "content-type",
                                                                 "cookie",
                                                                 "expect",
                                                                 "host",
                                                                 "keep-alive",
                                                                 "max-forwards",
                                                                 "proxy-authorization",
                                                                 "range",
                                                                 "te",
                                                                 "trailer",
                                                                 "transfer-encoding",
                                                                 "upgrade"};

Error malformed(std::string text) {
  return Error(Code::kInvalidArgument, "bad_chunk", std::move(text));
}

Error too_long(std::string text) {
  return Error(Code::kTooLarge, "bad_chunk", std::move(text));
}

// Whether each quoted string of a chunk's extensions ends. Beast would look for its end in what
// follows the line.
bool quotes_end(std::string_view extensions) noexcept {
  bool inside = false;
  for (size_t i = 0; i < extensions.size(); ++i) {
    if (extensions[i] == '"') inside = !inside;
    if (extensions[i] == '\\' && inside) ++i;
  }
  return !inside;
}

bool is_blank(char byte) noexcept {
  return byte == ' ' || byte == '\t';
}

}  // namespace

class ChunkedDecoder::Parser final : public BeastParser<true> {
 public:
  Parser() {
    // The real head was parsed elsewhere. A dummy head puts the parser at the start of a body.
    ErrorCode error;
    feed("PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n", error);
    CHECK(!error, "the head of a chunked body is one");
  }

  [[nodiscard]] Result<Step> step(Bytes input) {
    if (left_ > 0) return take_data(input);
    if (held_.empty()) {
      // Most often the whole line is there. Where it is not, all of the input belongs to it.
      TRY_ASSIGN(const size_t parsed, take_line(as_text(input)));
      if (parsed > 0) return Step{.consumed = parsed, .data = {}};
      held_ = as_text(input);
      return Step{.consumed = input.size(), .data = {}};
    }
    const std::string_view text = as_text(input);
    const std::string_view line = text.substr(0, text.find('\n') + 1);  // npos + 1 is 0
    const std::string_view piece = line.empty() ? text : line;
    held_ += piece;
    TRY_ASSIGN(const size_t parsed, take_line(held_));
    if (parsed > 0) held_.clear();
    return Step{.consumed = piece.size(), .data = {}};
  }

 private:
  [[nodiscard]] Result<Step> take_data(Bytes input) {
    ErrorCode error;
    const size_t taken = feed(as_text(input), error);
    CHECK(!error && taken > 0, "the bytes of a chunk are taken as they are");
    left_ -= taken;
    return Step{.consumed = taken, .data = input.first(taken)};
  }

  // Parses a chunk's size line with the preceding CRLF, and all trailers if it is the last chunk.
  // Returns the bytes consumed, or 0 if the input is incomplete.
  [[nodiscard]] Result<size_t> take_line(std::string_view bytes) {
    ErrorCode error = boost::beast::http::error::need_more;
    size_t parsed = fed_;
    if (!last_ || bytes.size() >= kLastChunkMin) parsed += feed(bytes.substr(fed_), error);
    if (refusal_) return *std::move(refusal_);
    // Newer versions of Beast have a limit of their own for a line that does not end.
    if (error == boost::beast::http::error::bad_chunk_extension &&
        bytes.find('\n', follows_data_ ? 2 : 0) == std::string_view::npos) {
      return too_long("the chunk extensions are too long");
    }
    const bool complete = error != boost::beast::http::error::need_more;
    if (complete && error) return malformed("a chunk's size line or a trailer is malformed");
    TRY(validate(complete ? bytes.substr(0, parsed) : bytes));
    fed_ = complete ? 0 : parsed;
    if (!complete) return size_t{0};
    validated_ = 0;
    last_ = false;
    follows_data_ = true;
    return parsed;
  }

  // Rejects input that Beast accepts, or would reject only once the line is complete.
  [[nodiscard]] Status validate(std::string_view bytes) {
    constexpr std::string_view kCrlf = "\r\n";
    if (follows_data_ && !kCrlf.starts_with(bytes.substr(0, kCrlf.size()))) {
      return malformed("a chunk is not followed by CRLF");
    }
    const size_t begin = std::min(follows_data_ ? kCrlf.size() : 0, bytes.size());
    const std::string_view line = bytes.substr(begin);
    const size_t digits = std::min(line.find_first_not_of(kHexDigits), line.size());
    if (digits > kSizeDigitsMax) return malformed("a chunk size has too many digits");
    if (digits < line.size() && (digits == 0 || (line[digits] != ';' && line[digits] != '\r'))) {
      return malformed("a chunk size is not a hexadecimal number followed by CRLF");
    }
    for (size_t end = bytes.find('\n', validated_); end != std::string_view::npos;
         end = bytes.find('\n', end + 1)) {
      if (end == 0 || bytes[end - 1] != '\r') return malformed("a line ends in LF without CR");
      if (end + 1 < bytes.size() && is_blank(bytes[end + 1])) {
        return malformed("a trailer is folded over lines");
      }
    }
    validated_ = bytes.empty() ? 0 : bytes.size() - 1;  // what follows a last LF is still to come
    const size_t trailers = std::min(bytes.find('\n', begin), bytes.size());
    if (!last_ && trailers < bytes.size() &&
        !quotes_end(bytes.substr(begin + digits, trailers - begin - digits))) {
      return malformed("a quoted string of a chunk extension does not end");
    }
    if (trailers - begin > kExtensionBytesMax + kSizeDigitsMax + kCrlf.size()) {
      return too_long("the chunk extensions are too long");
    }
    last_ = trailers < bytes.size();  // only the last chunk continues past its size line
    if (bytes.size() - trailers > kTrailerBytesMax) return too_long("the trailers are too long");
    return {};
  }

  void refuse(Error refusal, ErrorCode& error) {
    refusal_ = std::move(refusal);
    error = boost::beast::http::error::bad_chunk;
  }

  void on_chunk_header_impl(uint64_t size, Text extensions, ErrorCode& error) override {
    const std::string_view text = to_std(extensions);
    extension_bytes_ += text.size();
    if (size > kChunkSizeMax) {
      refuse(malformed("a chunk size is too large"), error);
    } else if (extension_bytes_ > kExtensionBytesMax) {
      refuse(too_long("the chunk extensions are too long"), error);
    } else if (!text.empty() && !syntax::is_header_value(text)) {
      refuse(malformed("a chunk extension has a control byte"), error);
    }
    left_ = size;
  }

  void on_field_impl(Field /*field*/, Text name, Text /*value*/, ErrorCode& error) override {
    if (!this->is_header_done()) return;  // a header of the dummy head
    const std::string key = ascii_lower(to_std(name));
    if (++trailer_fields_ > kTrailerFieldsMax) {
      refuse(too_long("the body has too many trailer fields"), error);
    } else if (std::find(kForbiddenTrailers.begin(), kForbiddenTrailers.end(), key) !=
               kForbiddenTrailers.end()) {
      refuse(malformed("the field '" + key + "' must not be a trailer"), error);
    }
  }

  uint64_t left_ = 0;  // bytes of the chunk that are still to come
  bool follows_data_ = false;
  bool last_ = false;     // the size line of the last chunk has come
  std::string held_;      // an incomplete line
  size_t fed_ = 0;        // bytes of the line that Beast consumed; newer versions take each trailer
  size_t validated_ = 0;  // bytes of the line whose line ends were looked at
  uint64_t extension_bytes_ = 0;
  size_t trailer_fields_ = 0;
  std::optional<Error> refusal_;
};

ChunkedDecoder::ChunkedDecoder() noexcept = default;
ChunkedDecoder::ChunkedDecoder(ChunkedDecoder&&) noexcept = default;
ChunkedDecoder& ChunkedDecoder::operator=(ChunkedDecoder&&) noexcept = default;
ChunkedDecoder::~ChunkedDecoder() = default;

bool ChunkedDecoder::done() const noexcept {
  return parser_ && parser_->is_done();
}

Result<ChunkedDecoder::Step> ChunkedDecoder::step(Bytes input) {
  if (!parser_) parser_ = std::make_unique<Parser>();
  Step out;
  while (out.consumed < input.size() && !done() && out.data.empty()) {
    TRY_ASSIGN(const Step part, parser_->step(input.subspan(out.consumed)));
    out.consumed += part.consumed;
    out.data = part.data;
  }
  return out;
}

}  // namespace strata::http
