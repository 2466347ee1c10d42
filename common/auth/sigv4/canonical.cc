// Canonicalizes paths, queries and headers, and checks which headers are signed.
#include "common/auth/sigv4/canonical.h"

#include <algorithm>
#include <list>
#include <optional>
#include <utility>
#include <vector>

#include "common/auth/sigv4/authorization.h"
#include "common/auth/sigv4/grammar.h"
#include "common/base/byte_scan.h"
#include "common/base/codec/text.h"
#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::sigv4 {
namespace {

// Reserved up front: enough for a presigned URL or a usual SDK request.
constexpr size_t kUsualParameters = 8;
constexpr size_t kUsualRequestBytes = 512;

Error bad_target(std::string message) {
  return {Code::kInvalidArgument, kReasonBadRequestTarget, std::move(message)};
}

// A view of the text in canonical encoding. Most clients already send that; other text is
// re-encoded into `respelt`, whose elements do not move.
Result<std::string_view> normalise(std::string_view raw, bool encode_slash, bool plus_is_space,
                                   std::list<std::string>& respelt) {
  if (codec::is_uri_encoded(raw, encode_slash)) return raw;
  const auto decoded = codec::uri_decode(raw, plus_is_space);
  if (!decoded) return bad_target("the request target has a bad percent escape");
  return std::string_view(respelt.emplace_back(codec::uri_encode(*decoded, encode_slash)));
}

Status append_path(std::string& out, std::string_view raw_path) {
  if (raw_path.size() > kPathBytesMax) return bad_target("the path is too long");
  std::list<std::string> respelt;
  TRY_ASSIGN(const std::string_view path, normalise(raw_path, false, false, respelt));
  out += path.empty() ? std::string_view("/") : path;
  return {};
}

// The query without its signature, if that comes last and the rest is canonical as it stands, as
// signers leave it. Otherwise nullopt.
std::optional<std::string_view> already_canonical(std::string_view query) {
  constexpr std::string_view kLast = "&X-Amz-Signature=";
  if (query.size() < kLast.size() + kSignatureBytes) return std::nullopt;
  const std::string_view last = query.substr(query.size() - kLast.size() - kSignatureBytes);
  if (!last.starts_with(kLast) || !is_signature(last.substr(kLast.size()))) return std::nullopt;
  query.remove_suffix(last.size());
  const auto take_encoded = [](std::string_view& text) {
    size_t at = 0;
    while (true) {
      at += run_length(text.substr(at), [](SixteenBytes bytes) {
        return in_range(bytes | 0x20, 'a', 'z') | in_range(bytes, '0', '9') |
               in_range(bytes, '-', '.') | (bytes == '_') | (bytes == '~');
      });
      if (at == text.size() || text[at] != '%') break;
      if (!codec::is_uri_encoded(text.substr(at, 3), true)) break;
      at += 3;
    }
    return std::exchange(text, text.substr(at)).substr(0, at);
  };
  std::string_view before;
  std::string_view rest = query;
  for (size_t count = 1; count < kQueryParametersMax; ++count) {
    const std::string_view name = take_encoded(rest);
    if (name <= before || name == "X-Amz-Signature" || !rest.starts_with('=')) break;
    rest.remove_prefix(1);
    (void)take_encoded(rest);
    if (rest.empty()) return query;
    if (rest.front() != '&') break;
    rest.remove_prefix(1);
    before = name;
  }
  return std::nullopt;
}

Status append_query(std::string& out, std::string_view raw_query, bool values_as_sent) {
  if (raw_query.size() > kQueryBytesMax) return bad_target("the query is too long");
  if (const std::optional<std::string_view> as_it_is = already_canonical(raw_query)) {
    out += *as_it_is;
    return {};
  }
  std::list<std::string> respelt;
  std::vector<std::pair<std::string_view, std::string_view>> parameters;
  parameters.reserve(kUsualParameters);
  while (!raw_query.empty()) {
    std::string_view parameter = take_until(raw_query, '&');
    if (parameter.empty()) continue;
    if (parameters.size() == kQueryParametersMax) {
      return bad_target("the query has too many parameters");
    }
    TRY_ASSIGN(const std::string_view name,
               normalise(take_until(parameter, '='), true, true, respelt));
    if (name == "X-Amz-Signature") continue;
    TRY_ASSIGN(const std::string_view value, normalise(parameter, true, true, respelt));
    parameters.emplace_back(name, value);
  }
  if (values_as_sent) {
    std::ranges::stable_sort(parameters, {}, [](const auto& one) { return one.first; });
  } else if (!std::ranges::is_sorted(parameters)) {
    std::ranges::sort(parameters);
  }
  bool first = true;
  for (const auto& [name, value] : parameters) {
    if (!std::exchange(first, false)) out += '&';
    out += name;
    out += '=';
    out += value;
  }
  return {};
}

void append_header_value(std::string& out, std::string_view value) {
  const auto blank = [](SixteenBytes bytes) { return (bytes == ' ') | (bytes == '\t'); };
  for (value = trim(value); !value.empty(); value = trim(value)) {
    const size_t word = run_length(value, [blank](SixteenBytes bytes) { return ~blank(bytes); });
    out.append(value.substr(0, word));
    value.remove_prefix(word);
    if (!value.empty()) out += ' ';
  }
}

// "name:value\n" of one signed header; repeated fields are joined with a comma.
Status append_header(std::string& out, HeaderList headers, const std::string& name) {
  bool found = false;
  out += name;
  out += ':';
  for (const auto& [header, value] : headers) {
    if (header != name) continue;
    if (found) out += ',';
    append_header_value(out, value);
    found = true;
  }
  if (!found) {
    return Error(Code::kPermissionDenied, kReasonSignedHeaderMissing,
                 "the signed header \"" + name + "\" is not in the request");
  }
  out += '\n';
  return {};
}

}  // namespace

Result<std::string> canonical_path(std::string_view raw_path) {
  std::string text;
  TRY(append_path(text, raw_path));
  return text;
}

Result<std::string> canonical_query(std::string_view raw_query) {
  std::string text;
  TRY(append_query(text, raw_query, false));
  return text;
}

std::string canonical_header_value(std::string_view value) {
  std::string text;
  text.reserve(value.size());
  append_header_value(text, value);
  return text;
}

Result<std::string> canonical_request(const RequestView& request, NameList signed_headers,
                                      std::string_view payload_hash) {
  std::string text;
  text.reserve(kUsualRequestBytes + request.path.size() + request.query.size());
  text.append(request.method).append("\n");
  TRY(append_path(text, request.path));
  text += '\n';
  TRY(append_query(text, request.query, request.values_as_sent));
  text += '\n';
  for (const std::string& name : signed_headers) TRY(append_header(text, request.headers, name));
  text += '\n';
  for (size_t i = 0; i < signed_headers.size(); ++i) {
    if (i > 0) text += ';';
    text += signed_headers[i];
  }
  text.append("\n").append(payload_hash);
  return text;
}

Status check_headers_signed(HeaderList headers, NameList signed_headers, IsIgnored ignored) {
  std::string names = is_one_of("host", signed_headers) ? "" : "host";
  for (const auto& [name, value] : headers) {
    if (!name.starts_with("x-amz-") || is_one_of(name, signed_headers)) continue;
    if (ignored == nullptr || !ignored(name)) names.append(names.empty() ? "" : ", ").append(name);
  }
  if (names.empty()) return {};
  return Error(Code::kPermissionDenied, kReasonHeadersNotSigned,
               "There were headers present in the request which were not signed: " + names)
      .with(error_value::kValue, names);
}

}  // namespace strata::sigv4
