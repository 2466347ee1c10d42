// Parses Authorization headers and presigned queries, and checks their timestamps.
#include "common/auth/sigv4/authorization.h"

#include <optional>

#include "common/auth/sigv4/error_variants.h"
#include "common/auth/sigv4/grammar.h"
#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/error_values.h"
#include "common/base/moto_mode.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::sigv4 {
namespace {

constexpr size_t kHeaderNameBytesMax = 2 * kKiB + 64;  // S3 bounds metadata as a whole: 2 KiB
constexpr size_t kAmzDateBytes = 16;
constexpr size_t kUsualSignedHeaders = 8;

Error refuse_header(std::string_view reason, std::string message) {
  return {Code::kInvalidArgument, reason, std::move(message)};
}

Error unsupported_algorithm() {
  return {Code::kUnsupported, kReasonUnsupportedAlgorithm,
          "only AWS4-HMAC-SHA256 signatures are supported; use Signature Version 4"};
}

Status read_signed_headers(std::string_view text, std::string_view reason,
                           std::vector<std::string>& names) {
  names.reserve(kUsualSignedHeaders);
  while (true) {
    const size_t end = text.find(';');
    const std::string_view name = text.substr(0, end);
    if (!is_lower_token(name) || name.size() > kHeaderNameBytesMax) {
      return refuse_header(reason, "SignedHeaders must be lower-case header names joined by ';'");
    }
    if (!names.empty() && names.back() >= name) {
      return refuse_header(reason, "SignedHeaders must be sorted and name each header once");
    }
    if (names.size() == kSignedHeadersMax)
      return refuse_header(reason, "SignedHeaders has too many names");
    names.emplace_back(name);
    if (end == text.npos) return {};
    text.remove_prefix(end + 1);
  }
}

// Parses the three fields, whether they came from the header or the query.
Status build(std::string_view credential, std::string_view signed_headers,
             std::string_view signature, std::string_view reason, Authorization& authorization) {
  TRY_ASSIGN(authorization.credential, parse_credential(credential, reason));
  TRY(read_signed_headers(signed_headers, reason, authorization.signed_headers));
  if (!is_signature(signature)) {
    return refuse_header(reason, "the signature must be 64 lower-case hex digits");
  }
  authorization.signature = signature;
  return {};
}

// The X-Amz-* parameters of a presigned URL, decoded; null: it is not given.
struct PresignedFields {
  using Text = const std::string*;
  Text algorithm{}, credential{}, date{}, expires{}, signed_headers{}, signature{}, token{};

  Text* find(std::string_view name) {
    if (!name.starts_with("X-Amz-")) return nullptr;
    if (name == "X-Amz-Algorithm") return &algorithm;
    if (name == "X-Amz-Credential") return &credential;
    if (name == "X-Amz-Date") return &date;
    if (name == "X-Amz-Expires") return &expires;
    if (name == "X-Amz-SignedHeaders") return &signed_headers;
    if (name == "X-Amz-Signature") return &signature;
    if (name == "X-Amz-Security-Token") return &token;
    return nullptr;
  }
};

// Takes the next "name=value" off the front of a raw query; the value is empty without '='.
std::pair<std::string_view, std::string_view> take_parameter(std::string_view& query) {
  std::string_view value = take_until(query, '&');
  const std::string_view name = take_until(value, '=');
  return {name, value};
}

Result<std::chrono::seconds> read_validity(std::string_view text) {
  const std::optional<uint64_t> seconds = parse_u64(text);
  if (seconds && *seconds >= 1 &&
      *seconds <= static_cast<uint64_t>(kPresignedValidityMax.count())) {
    return std::chrono::seconds(*seconds);
  }
  TRY(moto_mode::waive(refuse_header(kReasonQueryMalformed,
                                     "X-Amz-Expires must be a number from 1 to 604800 seconds"),
                       "a presigned URL whose lifetime is not between a second and a week"));
  return std::chrono::seconds(kPresignedValidityMax);
}

}  // namespace

Result<Authorization> parse_authorization(std::string_view value) {
  if (value.size() > kAuthorizationBytesMax) {
    return refuse_header(kReasonHeaderMalformed, "the Authorization header is too long");
  }
  std::string_view rest = value;
  if (take_until(rest, ' ') != kAlgorithm) {
    if (value.starts_with("AWS4-")) return unsupported_algorithm();
    return refuse_header(kReasonUnsupportedScheme, "Unsupported Authorization Type");
  }
  std::optional<std::string_view> credential, signed_headers, signature;
  while (!rest.empty()) {
    const std::string_view field = trim(take_until(rest, ','));
    const size_t equals = field.find('=');
    const std::string_view name = field.substr(0, equals);
    std::optional<std::string_view>* const target = name == "Credential"      ? &credential
                                                    : name == "SignedHeaders" ? &signed_headers
                                                    : name == "Signature"     ? &signature
                                                                              : nullptr;
    if (target == nullptr || equals == field.npos || target->has_value()) {
      return refuse_header(kReasonHeaderMalformed,
                           "the Authorization header must be \"AWS4-HMAC-SHA256 Credential=..., "
                           "SignedHeaders=..., Signature=...\"");
    }
    *target = field.substr(equals + 1);
  }
  if (!credential || !signed_headers || !signature) {
    return refuse_header(kReasonHeaderMalformed,
                         "the Authorization header needs Credential, SignedHeaders and Signature");
  }
  Authorization authorization;
  TRY(build(*credential, *signed_headers, *signature, kReasonHeaderMalformed, authorization));
  return authorization;
}

bool is_presigned(std::string_view raw_query) noexcept {
  while (!raw_query.empty()) {
    const std::string_view name = take_parameter(raw_query).first;
    if (name == "X-Amz-Algorithm" || name == "X-Amz-Credential" || name == "X-Amz-Signature") {
      return true;
    }
  }
  return false;
}

Result<Presigned> parse_presigned(std::string_view raw_query) {
  std::vector<std::pair<std::string, std::string>> parameters;
  while (!raw_query.empty()) {
    const auto [raw_name, raw_value] = take_parameter(raw_query);
    std::optional<std::string> name = codec::uri_decode(raw_name, true);
    if (!name || PresignedFields().find(*name) == nullptr) continue;
    std::optional<std::string> value = codec::uri_decode(raw_value, true);
    if (!value) return refuse_header(kReasonQueryMalformed, *name + " has a bad percent escape");
    parameters.emplace_back(std::move(*name), std::move(*value));
  }
  return presigned_of(parameters);
}

Result<Presigned> presigned_of(std::span<const std::pair<std::string, std::string>> parameters) {
  PresignedFields fields;
  for (const auto& [name, value] : parameters) {
    PresignedFields::Text* const field = fields.find(name);
    if (field == nullptr) continue;
    if (*field != nullptr) return refuse_header(kReasonQueryMalformed, name + " is given twice");
    *field = &value;
  }
  if (fields.algorithm != nullptr && *fields.algorithm != kAlgorithm) {
    if (!fields.algorithm->starts_with("AWS4-")) {
      return refuse_header(kReasonQueryMalformed, "X-Amz-Algorithm only supports AWS4-HMAC-SHA256");
    }
    return unsupported_algorithm();
  }
  if (fields.algorithm == nullptr || fields.credential == nullptr || fields.date == nullptr ||
      fields.expires == nullptr || fields.signed_headers == nullptr ||
      fields.signature == nullptr) {
    return refuse_header(kReasonQueryMalformed,
                         "a presigned URL needs X-Amz-Algorithm, X-Amz-Credential, X-Amz-Date, "
                         "X-Amz-Expires, X-Amz-SignedHeaders and X-Amz-Signature")
        .with(error_value::kVariant, variant::kIncompletePresignedUrl);
  }
  Presigned presigned;
  TRY(build(*fields.credential, *fields.signed_headers, *fields.signature, kReasonQueryMalformed,
            presigned.authorization));
  TRY_ASSIGN(presigned.signed_at,
             parse_amz_date(*fields.date, presigned.authorization.credential.scope,
                            kReasonQueryMalformed));
  presigned.amz_date = *fields.date;
  TRY_ASSIGN(presigned.expires, read_validity(*fields.expires));
  if (fields.token != nullptr) {
    if (fields.token->size() > kSecurityTokenBytesMax) {
      return refuse_header(kReasonQueryMalformed, "X-Amz-Security-Token is too long");
    }
    presigned.security_token = *fields.token;
  }
  return presigned;
}

Result<Time> parse_amz_date(std::string_view text, const Scope& scope, std::string_view reason) {
  const auto time = text.size() == kAmzDateBytes ? codec::parse_iso8601_basic(text) : std::nullopt;
  if (!time) return refuse_header(reason, "the date of the request must be YYYYMMDD'T'HHMMSS'Z'");
  if (!text.starts_with(scope.date)) {
    return refuse_header(reason, "the credential's date is not the day of the request");
  }
  return *time;
}

Status check_clock_skew(Time signed_at, Time now) {
  const auto skew = signed_at > now ? signed_at - now : now - signed_at;
  if (skew > kClockSkewMax) {
    return Error(
        Code::kPermissionDenied, kReasonTimeSkewed,
        "the request's time is more than 15 minutes away from the server's: set the clock");
  }
  return {};
}

Status check_presigned_time(const Presigned& presigned, Time now) {
  if (presigned.signed_at > now + kClockSkewMax) {
    return Error(Code::kPermissionDenied, kReasonNotYetValid,
                 "the presigned URL is not valid yet: its date is in the future");
  }
  if (now > presigned.signed_at + presigned.expires) {
    return moto_mode::waive(Error(Code::kPermissionDenied, kReasonExpired, "Request has expired"),
                            "an expired presigned URL");
  }
  return {};
}

Result<Payload> parse_content_sha256(std::string_view value) {
  if (value == kUnsignedPayload) return Payload{.kind = PayloadKind::kUnsigned, .sha256 = {}};
  if (value == kStreamingSigned)
    return Payload{.kind = PayloadKind::kStreamingSigned, .sha256 = {}};
  if (value == kStreamingSignedTrailer) {
    return Payload{.kind = PayloadKind::kStreamingSignedTrailer, .sha256 = {}};
  }
  if (value == kStreamingUnsignedTrailer) {
    return Payload{.kind = PayloadKind::kStreamingUnsignedTrailer, .sha256 = {}};
  }
  if (value.starts_with("STREAMING-AWS4-ECDSA-P256-SHA256-PAYLOAD")) return unsupported_algorithm();
  std::optional<std::string> hash;
  if (value.size() == kSignatureBytes) hash = codec::from_hex(value);
  if (!hash) {
    return refuse_header(
        kReasonBadContentSha256,
        "x-amz-content-sha256 must be UNSIGNED-PAYLOAD, a STREAMING form or the SHA-256 of "
        "the body in hex");
  }
  return Payload{.kind = PayloadKind::kSha256, .sha256 = std::move(*hash)};
}

}  // namespace strata::sigv4
