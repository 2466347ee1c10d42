// Puts a request's parameters into a route's path, and takes them out again.
#include "common/gateway/route.h"

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/codec/text.h"

namespace strata::gateway {
namespace {

// Removes "/first" from "/first/second", and returns "first".
std::string_view take_segment(std::string_view& path) {
  path.remove_prefix(1);
  const std::string_view segment = path.substr(0, path.find('/'));
  path.remove_prefix(segment.size());
  return segment;
}

std::string parameter_name(std::string_view segment) {
  return std::string(segment.substr(1, segment.size() - 2));
}

}  // namespace

EncodedRequest encode_request(const RouteInfo& route, const codec::JsonType& type,
                              const void* request) {
  nlohmann::json body;
  type.write(request, body);
  EncodedRequest out;
  for (std::string_view pattern = route.path; !pattern.empty();) {
    const std::string_view segment = take_segment(pattern);
    out.path += '/';
    if (segment.starts_with('{')) {
      const std::string name = parameter_name(segment);
      // The punctuation of IAM's names is valid in a path, and older servers do not decode it.
      for (const char c : body.value(name, "")) {
        const std::string one(1, c);
        out.path += one.find_first_of("+=,@") == 0 ? one : codec::uri_encode(one, true);
      }
      body.erase(name);
    } else {
      out.path += segment;
    }
  }
  if (route.method != "GET" || !body.empty()) out.body = codec::dump_json(body);
  return out;
}

std::optional<PathParameters> match_path(const RouteInfo& route, std::string_view path) {
  PathParameters parameters;
  for (std::string_view pattern = route.path; !pattern.empty();) {
    if (!path.starts_with('/')) return std::nullopt;
    const std::string_view wanted = take_segment(pattern);
    const std::string_view given = take_segment(path);
    if (wanted.starts_with('{')) {
      parameters[parameter_name(wanted)] = codec::uri_decode(given).value_or(std::string(given));
    } else if (wanted != given) {
      return std::nullopt;
    }
  }
  if (!path.empty()) return std::nullopt;
  return parameters;
}

}  // namespace strata::gateway
