// Builds the strings that a header of Version 2 may have signed.
#include "objstore/api/gcs/request/version2_header.h"

#include "common/auth/sigv4/version2.h"
#include "common/base/codec/http_date.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/parameters.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/gcs/request/signature.h"
#include "objstore/api/gcs/request/signed_url.h"
#include "objstore/api/gcs/request/target.h"

namespace strata::gcs {

namespace {

constexpr std::string_view kGoogleScheme = "GOOG1 ";

// S3's text without any x-amz- header has Google's headers after its fourth line.
std::string with_google_headers(std::string text, const http::Headers& headers) {
  size_t resource = 0;
  for (int line = 0; line < 4; ++line) resource = text.find('\n', resource) + 1;
  return text.insert(resource, extension_headers(headers));
}

// Version 2 covers its own scheme's headers, and of the query only subresources. That is too little
// for the JSON API, whose uploads have their names in the query.
Status check_nothing_added(const http::RequestHead& head, const gateway::Parameters& query,
                           bool of_s3) {
  TRY_ASSIGN(const Target target, parse_target(head.path));
  if (target.surface != Surface::kXml) return not_signed("A call of the JSON API");
  std::vector<std::string> signed_names;
  for (const auto& [name, value] : head.headers.all()) {
    if (name.starts_with(of_s3 ? "x-amz-" : "x-goog-")) signed_names.push_back(name);
  }
  TRY(check_signed_headers(head.headers, signed_names));
  TRY(check_signed_twins(head.headers, signed_names));
  for (const auto& [spelled, value] : query.all()) {
    const std::string name = ascii_lower(spelled);
    if (name.starts_with("x-goog-") || name.starts_with("x-amz-")) {
      return not_signed("A header in the query");
    }
  }
  return {};
}

}  // namespace

bool is_version2_header(std::string_view authorization) noexcept {
  return authorization.starts_with(kGoogleScheme) || sigv4::is_v2_authorization(authorization);
}

Result<Version2Claim> parse_version2_header(const http::RequestHead& head, const io::Clock& clock,
                                            std::string_view bucket_in_host) {
  const http::Headers& headers = head.headers;
  std::string_view sent = trim(headers.get("authorization"));
  Version2Claim claim;
  claim.of_s3 = !sent.starts_with(kGoogleScheme);
  take_until(sent, ' ');
  claim.access_key = take_until(sent, ':');
  claim.signature = sent;
  if (claim.signature.empty()) return invalid("The Authorization header lacks KEY:SIGNATURE.");

  const std::string* const own_date = headers.find(claim.of_s3 ? "x-amz-date" : "x-goog-date");
  const auto date = codec::parse_http_date(own_date != nullptr ? *own_date : headers.get("date"));
  if (!date) return invalid("A signed request needs a valid Date header.");
  TRY(sigv4::check_clock_skew(*date, io::real_now(clock)));

  TRY_ASSIGN(const gateway::Parameters query, gateway::Parameters::parse(head.query));
  TRY(check_nothing_added(head, query, claim.of_s3));
  std::vector<sigv4::V2Parameter> parameters;
  for (const auto& [name, value] : query.all()) parameters.push_back({name, value, true});
  sigv4::V2Request request;
  request.method = head.method;
  request.content_md5 = headers.get("content-md5");
  request.content_type = headers.get("content-type");
  if (own_date == nullptr) request.date = headers.get("date");
  if (claim.of_s3) request.headers = headers.all();
  request.bucket = bucket_in_host;  // the host itself is not signed
  request.path = head.path;
  request.query = parameters;
  const auto add_texts = [&] {
    for (const bool empty_as_bare : {true, false}) {
      std::string text = sigv4::v2_string_to_sign(request, empty_as_bare);
      claim.texts.push_back(claim.of_s3 ? text : with_google_headers(std::move(text), headers));
    }
  };
  add_texts();
  // Clients may sign "/bucket/" but send "/bucket".
  const std::string with_slash = head.path + "/";
  if (bucket_in_host.empty() && head.path.size() > 1 && head.path.rfind('/') == 0) {
    request.path = with_slash;
    add_texts();
  }
  return claim;
}

}  // namespace strata::gcs
