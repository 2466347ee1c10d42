// Route<Request, Response>: the declaration of one call of the control API. The server's parsing,
// the commands' calls and the OpenAPI document all come from it.
#pragma once

#include <string_view>

#include "common/base/codec/json_fields.h"

namespace strata::gateway {

// The ways into the control API, from the most trusted to the least.
enum class Channel : uint8_t {
  kSocket,   // the control socket: the user who runs the server, who may name the host's files
  kConsole,  // an administrator who signed in to the console
  kNetwork,  // /_strata/v1: the owner, or a local test under --testing
};

struct RouteInfo {
  std::string_view name;  // OpenAPI's operationId: "resizeVolume"
  std::string_view method;
  // "/v1/volumes/{name}/resize". A parameter is one segment, and stands for the request's string
  // member of that name. The other members are the body.
  std::string_view path;
  std::string_view summary;
  Channel channel = Channel::kConsole;  // the least trusted one that may call
  int status = 200;
  codec::UnknownMembers unknown = codec::UnknownMembers::kIgnore;
  bool needs_body = false;  // else no body is as good as {}
};

// For a request that is written by hand, where a typo or a forgotten body must not go unnoticed.
[[nodiscard]] constexpr RouteInfo strict(RouteInfo route) {
  route.unknown = codec::UnknownMembers::kRefuse;
  route.needs_body = true;
  return route;
}

template <typename RequestType, typename ResponseType>
struct Route {
  using Request = RequestType;
  using Response = ResponseType;
  RouteInfo info;
};

// A request or response without members.
struct Empty {
  JSON_FIELDS(Empty)
};

// A request that only names something.
struct Named {
  std::string name;
  JSON_FIELDS(Named, required(name))
};

struct EncodedRequest {
  std::string path;
  std::string body;
};

// What a client sends for `request`, a value of `type`.
[[nodiscard]] EncodedRequest encode_request(const RouteInfo& route, const codec::JsonType& type,
                                            const void* request);

// The parameters in `path`, decoded, by name; nullopt if it is not the route's path.
using PathParameters = std::map<std::string, std::string>;
[[nodiscard]] std::optional<PathParameters> match_path(const RouteInfo& route,
                                                       std::string_view path);

}  // namespace strata::gateway
