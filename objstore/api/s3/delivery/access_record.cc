// Derives the fields of an access log's line from a request and its response.
#include "objstore/api/s3/delivery/access_record.h"

#include <fmt/format.h>

#include "common/auth/access/owner.h"
#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::s3 {
namespace {

constexpr size_t kLogFieldBytesMax = 4 * kKiB;

// The subresources whose name in the log is not their own in capitals.
constexpr std::pair<std::string_view, std::string_view> kLoggedResources[] = {
    {"delete", "MULTI_OBJECT_DELETE"}, {"list-type", "BUCKET"},
    {"logging", "LOGGING_STATUS"},     {"object-lock", "OBJECT_LOCK_CONFIGURATION"},
    {"policy", "BUCKETPOLICY"},        {"uploadId", "UPLOAD"},
    {"versions", "BUCKETVERSIONS"},
};

std::string logged_resource(const LoggedRequest& logged) {
  if (logged.request.head.method == "OPTIONS") return "PREFLIGHT";
  const bool of_object = !logged.parsed.key().empty();
  if (logged.operation == nullptr || logged.operation->selector.empty()) {
    return of_object ? "OBJECT" : "BUCKET";
  }
  if (logged.operation->name.starts_with("UploadPart")) return "PART";
  const std::string_view selector = logged.operation->selector;
  if (of_object && selector == "tagging") return "OBJECT_TAGGING";
  for (const auto& [known, name] : kLoggedResources) {
    if (known == selector) return std::string(name);
  }
  std::string name;
  for (const char c : selector) {
    if (!is_lower(c)) name += '_';
    if (c != '-') name += is_lower(c) ? static_cast<char>(c - 'a' + 'A') : c;
  }
  return name;
}

// Whoever reads the log must not be able to use a presigned URL. A referrer may be of any cloud.
std::string logged_url(std::string_view before_query, std::string_view query) {
  constexpr std::string_view kSecrets =
      "signature x-amz-signature x-amz-security-token x-amz-server-side-encryption-customer-key "
      "x-amz-copy-source-server-side-encryption-customer-key x-goog-signature sig";
  std::string url(before_query);
  char separator = '?';
  for (const std::string_view pair : split(query, '&')) {
    if (pair.empty()) continue;
    const std::string name(pair.substr(0, pair.find('=')));
    url += std::exchange(separator, '&');
    const bool secret = has_word(kSecrets, ascii_lower(codec::uri_decode(name).value_or(name)));
    url += secret ? name + "=XXXX" : std::string(pair);
  }
  return url;
}

std::string logged_request_line(const http::RequestHead& head) {
  return fmt::format("{} {} HTTP/1.{}", head.method, logged_url(head.path, head.query),
                     head.minor_version);
}

// A page that was opened by a presigned URL is the referrer of its pictures.
std::string logged_referrer(const http::RequestHead& head) {
  std::string_view rest = head.headers.get("referer");
  const std::string_view page = take_until(rest, '?');
  return logged_url(page, rest);
}

// "[06/Feb/2019:00:00:38 +0000]"
std::string logged_time(io::WallTime time) {
  const std::string date = codec::format_http_date(time);
  const std::vector<std::string_view> words = split(date, ' ');
  return fmt::format("[{}/{}/{}:{} +0000]", words[1], words[2], words[3], words[4]);
}

std::string logged_object_size(const LoggedRequest& logged) {
  const gateway::Response& response = logged.response;
  if (logged.operation == nullptr || response.head.status >= 300) return {};
  if (has_word("PutObject UploadPart", logged.operation->name)) {
    const http::Headers& headers = logged.request.head.headers;
    const std::string_view decoded = headers.get("x-amz-decoded-content-length");
    return std::string(decoded.empty() ? headers.get("content-length") : decoded);
  }
  const std::string_view range = response.head.headers.get("content-range");
  if (!range.empty()) return std::string(range.substr(range.rfind('/') + 1));
  if (!has_word("GetObject HeadObject", logged.operation->name)) return {};
  return std::to_string(response.length.value_or(response.body.size()));
}

// Escapes whatever could end a field or a line.
class LogFields {
 public:
  LogFields& plain(std::string_view text) { return add(text, ""); }
  LogFields& quoted(std::string_view text) { return add(text, "\""); }
  [[nodiscard]] const std::string& text() const noexcept { return text_; }

 private:
  LogFields& add(std::string_view value, std::string_view quote) {
    text_.append(" ").append(quote).append(value.empty() ? "-" : "");
    for (const char c : value.substr(0, kLogFieldBytesMax)) {
      if ((c > ' ' && c <= '~' && c != '"') || (c == ' ' && !quote.empty())) {
        text_ += c;
      } else {
        codec::append_uri_encoded(text_, std::string_view(&c, 1), true);
      }
    }
    text_ += quote;
    return *this;
  }

  std::string text_;
};

void add_signature_fields(LogFields& fields, Mechanism mechanism) {
  std::string_view version = "SigV4";
  std::string_view carrier = "AuthHeader";
  if (mechanism == Mechanism::kHeaderV2 || mechanism == Mechanism::kQueryV2) version = "SigV2";
  if (mechanism == Mechanism::kQuery || mechanism == Mechanism::kQueryV2) carrier = "QueryString";
  if (mechanism == Mechanism::kForm) carrier = "HtmlForm";
  if (mechanism == Mechanism::kAnonymous) version = carrier = "";
  fields.plain(version).plain(/*cipher suite*/ "").plain(carrier);
}

}  // namespace

std::string access_record(const LoggedRequest& logged, std::string_view owner_id, io::WallTime now,
                          const CopySource* source) {
  const http::RequestHead& head = logged.request.head;
  const gateway::Response& response = logged.response;
  const access::Principal& who = *logged.request.caller.principal;
  const bool of_source = source != nullptr;
  const bool copies =
      logged.operation != nullptr && logged.operation->header == "x-amz-copy-source";
  const uint64_t sent =
      head.method == "HEAD" || of_source ? 0 : response.length.value_or(response.body.size());
  const std::string milliseconds =
      std::to_string(std::chrono::ceil<std::chrono::milliseconds>(logged.elapsed).count());

  LogFields fields;
  fields.plain(head.client).plain(access::is_owner(who, who.account) ? who.canonical_id : who.arn);
  fields.plain(logged.request.id);
  fields.plain(fmt::format("REST.{}.{}{}", copies ? "COPY" : head.method, logged_resource(logged),
                           of_source ? "_GET" : ""));
  fields.plain(codec::uri_encode(of_source ? source->key : logged.parsed.key(), false));
  fields.quoted(of_source ? "" : logged_request_line(head));
  fields.plain(std::to_string(response.head.status)).plain(logged.request.summary.error);
  fields.plain(sent == 0 ? "" : std::to_string(sent)).plain(logged_object_size(logged));
  fields.plain(milliseconds).plain(milliseconds);
  fields.quoted(logged_referrer(head)).quoted(head.headers.get("user-agent"));
  fields.plain(of_source ? source->version_id.value_or("")
                         : std::string(logged.parsed.query().get("versionId")));
  fields.plain(logged.host_id);
  add_signature_fields(fields, logged.mechanism);
  fields.plain(head.headers.get("host"));
  // The last three are the TLS version, the access point and whether an ACL was needed.
  return fmt::format("{} {} {}{} - - -\n", owner_id,
                     of_source ? source->bucket : logged.parsed.bucket(), logged_time(now),
                     fields.text());
}

}  // namespace strata::s3
