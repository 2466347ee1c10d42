// Finds the end of a head, runs Beast's parser and validates Host and framing.
#include "common/net/http/head_parser.h"

#include <cstdint>
#include <limits>

#include "common/base/parse.h"
#include "common/net/http/beast_parser.h"
#include "common/net/http/syntax.h"

namespace strata::http {
namespace {

using MaybeRefusal = std::optional<Refusal>;

constexpr uint64_t kContentLengthMax = std::numeric_limits<int64_t>::max();
constexpr std::string_view kAbsolutePrefix = "http://";
constexpr char kTlsHandshake = 0x16;
// Enough for any client seen; more headers grow the list.
constexpr size_t kUsualHeaders = 16;
constexpr std::string_view kExclusive = "Content-Length and Transfer-Encoding exclude each other";

Refusal bad(std::string_view why) noexcept {
  return {400, why};
}

// Splits the target into path and query; for an absolute target its authority goes to `authority`.
MaybeRefusal split_target(std::string_view target, RequestHead& out, std::string_view& authority) {
  if (!syntax::is_target(target)) return bad("the request target has a byte that must be encoded");
  if (ascii_iequals(target.substr(0, kAbsolutePrefix.size()), kAbsolutePrefix)) {
    target.remove_prefix(kAbsolutePrefix.size());
    const size_t authority_end = target.find_first_of("/?");
    authority = target.substr(0, authority_end);
    target.remove_prefix(authority.size());
    if (authority.empty()) return bad("the absolute request target names no host");
    out.set_target((target.starts_with('/') ? "" : "/") + std::string(target));
  } else {
    if (!target.starts_with('/')) return bad("the request target is not a path");
    out.set_target(target);
  }
  return std::nullopt;
}

// What the framing and connection headers said, gathered in one pass.
struct Control {
  size_t hosts = 0;
  size_t lengths = 0;
  size_t encodings = 0;
  std::string_view host;
  std::string_view length;
  std::string_view encoding;
  bool close = false;
  bool keep_alive = false;
  bool expect_continue = false;
};

void parse_connection_header(std::string_view list, Control& control) noexcept {
  while (!list.empty()) {
    const size_t comma = list.find(',');
    const std::string_view option = trim(list.substr(0, comma));
    if (ascii_iequals(option, "close")) control.close = true;
    if (ascii_iequals(option, "keep-alive")) control.keep_alive = true;
    list = comma == std::string_view::npos ? std::string_view() : list.substr(comma + 1);
  }
}

Control gather(const Headers& headers) noexcept {
  Control control;
  for (const auto& [lower_name, value] : headers.all()) {
    const std::string_view name = lower_name;
    if (name == "host") {
      ++control.hosts;
      control.host = value;
    } else if (name == "content-length") {
      ++control.lengths;
      control.length = value;
    } else if (name == "transfer-encoding") {
      ++control.encodings;
      control.encoding = value;
    } else if (name == "connection") {
      parse_connection_header(value, control);
    } else if (name == "expect" && ascii_iequals(value, "100-continue")) {
      control.expect_continue = true;
    }
  }
  return control;
}

MaybeRefusal validate_host(const Control& control, std::string_view authority, int minor) noexcept {
  if (control.hosts > 1) return bad("the Host field is repeated");
  if (control.hosts == 0) {
    if (minor >= 1) return bad("the Host field is missing");
    return std::nullopt;
  }
  if (!syntax::is_host(control.host)) return bad("the Host field is not a host");
  if (!authority.empty() && !ascii_iequals(authority, control.host)) {
    return bad("the Host field differs from the host of the request target");
  }
  return std::nullopt;
}

MaybeRefusal validate_framing(const Control& control, RequestHead& out) noexcept {
  if (control.encodings > 0 && control.lengths > 0) {
    return bad(kExclusive);
  }
  if (control.lengths > 1) return bad("the Content-Length field is repeated");
  if (control.encodings > 1) return bad("the Transfer-Encoding field is repeated");
  if (control.lengths == 1) {
    const std::optional<uint64_t> length = parse_u64(control.length);
    if (!length || *length > kContentLengthMax) return bad("Content-Length is not a length");
    out.content_length = length;
  }
  if (control.encodings == 1) {
    if (out.minor_version == 0) return bad("HTTP/1.0 has no Transfer-Encoding");
    if (!ascii_iequals(control.encoding, "chunked")) {
      return Refusal{501, "the only Transfer-Encoding understood is 'chunked'"};
    }
    out.chunked = true;
  }
  return std::nullopt;
}

// Beast does not report the bad version, so this separates other HTTP versions from garbage.
Refusal explain_version(std::string_view head) noexcept {
  const std::string_view line = head.substr(0, head.find("\r\n"));
  const std::string_view version = line.substr(line.rfind(' ') + 1);
  const auto is_digit = [](char byte) { return byte >= '0' && byte <= '9'; };
  const bool of_http = version.size() == 8 && version.starts_with("HTTP/") &&
                       is_digit(version[5]) && version[6] == '.' && is_digit(version[7]);
  if (of_http && version != "HTTP/1.1" && version != "HTTP/1.0") {
    return {505, "only HTTP/1.0 and HTTP/1.1 are spoken here"};
  }
  return bad("the request line is not 'METHOD target HTTP/1.1'");
}

std::string_view explain(const boost::beast::error_code& error) noexcept {
  using Failure = boost::beast::http::error;
  if (error == Failure::bad_method) return "the method has a byte that no method may have";
  if (error == Failure::bad_target) return "the request target has a byte that must be encoded";
  if (error == Failure::bad_field) {
    return "a field has no colon, or a name that is empty or has a byte that no name may have";
  }
  if (error == Failure::bad_value) {
    return "a field value has a control byte";
  }
  if (error == Failure::bad_line_ending) return "a line ends in CR without LF";
  if (error == Failure::bad_content_length) {
    return "Content-Length is not a length, or differs from another one";
  }
  if (error == Failure::bad_transfer_encoding) return "the Transfer-Encoding field is repeated";
  if (error == Failure::bad_version || error == Failure::bad_status) {
    return "the first line is no status line of HTTP/1.1";
  }
  return "the head does not end in an empty line";
}

class RequestParser final : public BeastParser<true> {
 public:
  RequestParser(size_t headers_max, RequestHead& out) : headers_max_(headers_max), out_(out) {}

  [[nodiscard]] MaybeRefusal parse(std::string_view head) {
    ErrorCode error;
    const size_t parsed = feed(head, error);
    if (refusal_) return refusal_;
    if (error == boost::beast::http::error::bad_version) return explain_version(head);
    if (error) return excluded(error) ? bad(kExclusive) : bad(explain(error));
    if (parsed != head.size()) return bad("bytes follow the head's empty line");
    return std::nullopt;
  }
  // The host of an absolute target.
  [[nodiscard]] std::string_view authority() const noexcept { return authority_; }

 private:
  void on_request_impl(Method /*id*/, Text method, Text target, int version,
                       ErrorCode& error) override {
    out_.method = to_std(method);
    out_.minor_version = version % 10;
    refusal_ = split_target(to_std(target), out_, authority_);
    if (refusal_) error = boost::beast::http::error::bad_target;
  }
  void on_field_impl(Field /*field*/, Text name, Text value, ErrorCode& error) override {
    if (out_.headers.all().size() == headers_max_) {
      refusal_ = Refusal{431, "the head has too many fields"};
      error = boost::beast::http::error::header_limit;
      return;
    }
    std::string lower = ascii_lower(to_std(name));
    if (lower.starts_with("x-ms-meta-") && lower != to_std(name)) {
      out_.spelled.emplace_back(to_std(name));
    }
    if (to_std(name) == "expect") out_.expect_in_lower_case = true;
    out_.headers.add(std::move(lower), std::string(to_std(value)));
  }

  // Whether the error comes from having both Content-Length and Transfer-Encoding.
  [[nodiscard]] bool excluded(const ErrorCode& error) const noexcept {
    using Failure = boost::beast::http::error;
    return (error == Failure::bad_content_length && out_.headers.count("transfer-encoding") > 0) ||
           (error == Failure::bad_transfer_encoding && out_.headers.count("content-length") > 0);
  }

  size_t headers_max_;
  RequestHead& out_;
  std::string_view authority_;
  MaybeRefusal refusal_;
};

// Beast accepts only tokens in Connection and Proxy-Connection, but clients send "keep-alive;
// timeout=5". Returns the head with those separators replaced by commas, or nullopt if it has no
// such header.
std::optional<std::string> with_plain_connection(std::string_view head) {
  std::string plain(head);
  const std::string lower = ascii_lower(head);
  for (const std::string_view name : {"\nconnection:", "\nproxy-connection:"}) {
    for (size_t at = lower.find(name); at != std::string::npos; at = lower.find(name, at)) {
      for (at += name.size(); at < plain.size() && plain[at] != '\r'; ++at) {
        const bool parts =
            syntax::is_header_value_byte(plain[at]) && !syntax::is_token_byte(plain[at]);
        if (parts) plain[at] = ',';
      }
    }
  }
  if (plain == head) return std::nullopt;
  return plain;
}

// Clears the head but keeps its allocations.
void start_anew(RequestHead& head) {
  RequestHead fresh;
  fresh.keep_alive = false;
  fresh.headers = std::move(head.headers);
  fresh.headers.clear();
  fresh.headers.reserve(kUsualHeaders);
  for (const auto text : {&RequestHead::target, &RequestHead::path, &RequestHead::query}) {
    (fresh.*text).swap(head.*text);
    (fresh.*text).clear();
  }
  head = std::move(fresh);
}

}  // namespace

HeadScanner::State HeadScanner::refuse(int status, std::string_view why) noexcept {
  refusal_ = {status, why};
  return State::kRefused;
}

HeadScanner::State HeadScanner::scan(std::string_view buffer) noexcept {
  if (!buffer.empty() && !syntax::is_token_byte(buffer.front()) && buffer.front() != '\r') {
    if (buffer.front() == kTlsHandshake) {
      return refuse(400, "this port speaks HTTP without TLS: use http:// in the address");
    }
    if (buffer.front() == '\n') return refuse(400, "a line ends in LF without CR");
    return refuse(400, "the first byte begins no HTTP request");
  }
  while (scanned_ < buffer.size()) {
    if (lines_ > 0 && (buffer[line_begin_] == ' ' || buffer[line_begin_] == '\t')) {
      return refuse(400, "a field is folded over lines");
    }
    const size_t end = buffer.find('\n', scanned_);
    if (end == std::string_view::npos) {
      scanned_ = buffer.size();
      break;
    }
    if (end == line_begin_ || buffer[end - 1] != '\r') {
      return refuse(400, "a line ends in LF without CR");
    }
    const bool empty_line = end - 1 == line_begin_;
    line_begin_ = end + 1;
    scanned_ = end + 1;
    // RFC 9112 section 2.2: one empty line before the request line is passed over.
    if (empty_line && lines_ > 0) {
      if (line_begin_ > bytes_max_) break;
      head_size_ = line_begin_;
      return State::kComplete;
    }
    ++lines_;
  }
  if (buffer.size() >= bytes_max_) {
    return lines_ == 0 ? refuse(414, "the request line is too long")
                       : refuse(431, "the head is too long");
  }
  return State::kMore;
}

std::optional<Refusal> parse_head(std::string_view head, size_t headers_max, RequestHead& out) {
  start_anew(out);
  if (head.starts_with("\r\n")) head.remove_prefix(2);
  RequestParser parser(headers_max, out);
  if (MaybeRefusal refusal = parser.parse(head)) {
    const std::optional<std::string> plain = with_plain_connection(head);
    return plain ? parse_head(*plain, headers_max, out) : refusal;
  }
  const Control control = gather(out.headers);
  const std::string_view authority = parser.authority();
  if (MaybeRefusal refusal = validate_host(control, authority, out.minor_version)) return refusal;
  if (MaybeRefusal refusal = validate_framing(control, out)) return refusal;
  if (out.minor_version >= 1) {
    out.expect_continue = control.expect_continue;
    out.keep_alive = !control.close;
  } else {
    out.keep_alive = control.keep_alive && !control.close;
  }
  return std::nullopt;
}

}  // namespace strata::http
