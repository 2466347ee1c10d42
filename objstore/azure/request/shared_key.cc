// Canonicalizes headers and query parameters for Shared Key signing.
#include "objstore/azure/request/shared_key.h"

#include <algorithm>
#include <map>
#include <utility>

#include "common/base/parse.h"
#include "common/codec/text.h"

namespace strata::azure {

namespace {

constexpr std::string_view kOwnFields = "x-ms-";

// Joins the values of repeated headers and parameters.
void join(std::map<std::string, std::string>& into, std::string name, std::string_view value) {
  const auto [entry, is_new] = into.try_emplace(std::move(name), value);
  if (!is_new) entry->second.append(",").append(value);
}

// Azure sorts names as .NET does: signs before digits before letters, and hyphens count only where
// all else is equal.
std::pair<std::string, std::string> place_on_azure(std::string_view name) {
  constexpr std::string_view kSignOrder = "!#$%&*.^_`|~+";
  std::pair<std::string, std::string> place;
  for (const char c : name) {
    const bool late = c == '-' || c == '\'';
    const size_t sign = kSignOrder.find(c);
    if (!late) place.first += sign == std::string_view::npos ? c : static_cast<char>(sign + 1);
    place.second += late ? c : ' ';
  }
  return place;
}

std::string canonical_fields(const http::Fields& fields, FieldOrder order) {
  std::map<std::string, std::string> own;
  for (const auto& [name, value] : fields.all()) {
    if (name.starts_with(kOwnFields)) join(own, name, trim(value));
  }
  std::map<std::pair<std::string, std::string>, std::string> lines;
  for (const auto& [name, value] : own) {
    auto place =
        order == FieldOrder::kOfAzure ? place_on_azure(name) : std::pair(name, std::string());
    lines[std::move(place)].append(name).append(":").append(value).append("\n");
  }
  std::string out;
  for (const auto& [place, line] : lines) out += line;
  return out;
}

std::string canonical_resource(const http::RequestHead& head, const Target& target,
                               const front::Parameters& query, bool lite) {
  std::string out = (target.account.empty() ? "" : "/" + target.account) + head.path;
  if (lite) {
    if (const std::string* comp = query.find("comp")) out += "?comp=" + *comp;
    return out;
  }
  std::map<std::string, std::string> parameters;
  for (const auto& [name, value] : query.all()) join(parameters, ascii_lower(name), value);
  for (const auto& [name, value] : parameters) {
    out.append("\n").append(name).append(":").append(value);
  }
  return out;
}

}  // namespace

std::optional<SharedKeyClaim> parse_shared_key(std::string_view authorization) {
  authorization = trim(authorization);
  SharedKeyClaim claim;
  const size_t space = authorization.find(' ');
  const std::string_view scheme = authorization.substr(0, space);
  claim.lite = scheme == "SharedKeyLite";
  if ((!claim.lite && scheme != "SharedKey") || space == std::string_view::npos)
    return std::nullopt;
  authorization = trim(authorization.substr(space + 1));
  const size_t colon = authorization.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  claim.account = authorization.substr(0, colon);
  std::optional<std::string> raw = codec::from_base64(authorization.substr(colon + 1));
  if (!raw) return std::nullopt;
  claim.signature = std::move(*raw);
  return claim;
}

std::string shared_key_text(const http::RequestHead& head, const Target& target,
                            const front::Parameters& query, bool lite, FieldOrder order) {
  const http::Fields& fields = head.fields;
  const std::string_view date = fields.find("x-ms-date") != nullptr ? "" : fields.get("date");
  std::string out = head.method + "\n";
  const auto line = [&out](std::string_view value) { out.append(value).append("\n"); };
  if (!lite) {
    const std::string_view length = fields.get("content-length");
    line(fields.get("content-encoding"));
    line(fields.get("content-language"));
    line(length == "0" ? "" : length);
  }
  line(fields.get("content-md5"));
  line(fields.get("content-type"));
  line(date);
  if (!lite) {
    for (const char* name :
         {"if-modified-since", "if-match", "if-none-match", "if-unmodified-since", "range"}) {
      line(fields.get(name));
    }
  }
  return out + canonical_fields(fields, order) + canonical_resource(head, target, query, lite);
}

}  // namespace strata::azure
