// The control API's routes for `strata env`, `strata exec` and `strata stop`. Only the control
// socket has them.
#pragma once

#include "common/gateway/route.h"

namespace strata::app::routes {

// What a client on the server's machine needs to act as the owner.
struct ClientSettings {
  std::map<std::string, std::string> urls;  // of "s3", "gcs", "azure", "gce" and "nbd", if on
  std::vector<std::string> hosts;           // on which those listen
  std::string region;
  std::string access_key;
  std::string secret_key;
  bool google_needs_key = false;
  bool any_region = true;  // a client may sign for another one
  JSON_FIELDS(ClientSettings, urls, hosts, region, access_key, secret_key, google_needs_key,
              any_region)
};

inline constexpr gateway::Route<gateway::Empty, ClientSettings> kGetClientSettings{
    {"getClientSettings", "GET", "/v1/client-settings", "Show the addresses and the owner's keys",
     gateway::Channel::kSocket}};
inline constexpr gateway::Route<gateway::Empty, gateway::Empty> kStopServer{
    {"stopServer", "POST", "/v1/stop", "Begin to stop, as on SIGTERM", gateway::Channel::kSocket}};

}  // namespace strata::app::routes
