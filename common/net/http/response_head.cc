// Writes response heads.
#include "common/net/http/response_head.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/base/check.h"
#include "common/base/codec/http_date.h"
#include "common/base/log.h"
#include "common/base/parse.h"
#include "common/net/http/syntax.h"

namespace strata::http {
namespace {

constexpr std::array<std::string_view, 4> kOwnHeaders = {"content-length", "transfer-encoding",
                                                         "connection", "date"};

bool is_own_header(std::string_view name) noexcept {
  for (const std::string_view own : kOwnHeaders) {
    if (name.size() == own.size() && ascii_iequals(name, own)) return true;
  }
  return false;
}

// Upper bound on a head's size, excluding the handler's headers, the status text and the date.
constexpr size_t kOwnBytesMax = 160;

// Writes into a preallocated buffer.
class HeadWriter {
 public:
  explicit HeadWriter(char* buffer) noexcept : end_(buffer) {}
  [[nodiscard]] const char* end() const noexcept { return end_; }

  HeadWriter& text(std::string_view bytes) noexcept {
    end_ = std::copy(bytes.begin(), bytes.end(), end_);
    return *this;
  }
  HeadWriter& number(uint64_t value) noexcept {
    const fmt::format_int digits(value);
    return text({digits.data(), digits.size()});
  }
  // Standard names are spelt as the clouds spell them, and the clouds' own ("x-...") stay in lower
  // case: some programs compare names by their bytes.
  HeadWriter& name(std::string_view lower) noexcept {
    if (lower.starts_with("x-")) return text(lower);
    if (lower == "etag") return text("ETag");
    if (lower == "content-md5") return text("Content-MD5");
    if (lower == "www-authenticate") return text("WWW-Authenticate");
    char before = '-';
    for (const char c : lower) {
      *end_++ = before == '-' && c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
      before = c;
    }
    return *this;
  }
  HeadWriter& value(std::string_view bytes) noexcept {
    if (syntax::is_header_value(bytes)) return text(bytes);
    for (const char byte : bytes) *end_++ = syntax::is_header_value_byte(byte) ? byte : ' ';
    return *this;
  }

 private:
  char* end_;
};

}  // namespace

std::string_view DateText::now() {
  const time_t second = time(nullptr);
  if (second != second_) {
    second_ = second;
    text_ = codec::format_http_date(codec::Time(std::chrono::seconds(second)));
  }
  return text_;
}

bool status_has_body(int status) noexcept {
  return status >= 200 && status != 204 && status != 304;
}

void write_response_head(const ResponseHead& head, std::optional<uint64_t> length,
                         ConnectionHeader connection, std::string_view date, std::string& out,
                         bool chunked) {
  CHECK(head.status >= 100 && head.status <= 999, "an HTTP status has three digits");
  const std::string_view reason = status_text(head.status);
  size_t bytes_max = kOwnBytesMax + reason.size() + date.size();
  for (const auto& [name, value] : head.headers.all()) {
    bytes_max += name.size() + value.size() + 4;
  }
  out.resize(bytes_max);
  HeadWriter to(out.data());
  to.text("HTTP/1.1 ").number(head.status).text(" ").text(reason).text("\r\n");
  // As on the clouds, the first header is one that no client needs: GDAL loses it.
  to.text("Date: ").text(date).text("\r\n");
  bool names_server = false;
  for (const auto& [name, value] : head.headers.all()) {
    if (is_own_header(name)) continue;
    if (!syntax::is_token(name)) {
      log::warning("http.response_field_dropped", {{"why", "its name is not a token"}});
      continue;
    }
    names_server = names_server || (name.size() == 6 && ascii_iequals(name, "server"));
    to.name(name).text(": ").value(value).text("\r\n");
  }
  if (!names_server) to.text("Server: Strata\r\n");
  if (length) to.text("Content-Length: ").number(*length).text("\r\n");
  if (chunked) to.text("Transfer-Encoding: chunked\r\n");
  if (connection == ConnectionHeader::kClose) to.text("Connection: close\r\n");
  if (connection == ConnectionHeader::kKeepAlive) to.text("Connection: keep-alive\r\n");
  to.text("\r\n");
  const auto written = static_cast<size_t>(to.end() - out.data());
  CHECK(written <= bytes_max);
  out.resize(written);
}

}  // namespace strata::http
