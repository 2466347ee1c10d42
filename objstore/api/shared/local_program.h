// Decides whether a request comes from a local program, which the emulator may trust.
#pragma once

#include <string>
#include <vector>

#include "common/net/http/message.h"

namespace strata::api {

// The identity given to local clients without credentials.
struct LocalPrograms {
  std::string key{};  // the owner's access key; empty: they stay anonymous
  // Also trust remote clients. For containers, whose clients connect from outside.
  bool anywhere = false;
  std::vector<std::string> domains{};  // additional host names of this server, in lower case
};

// Empty if the request counts as local; otherwise the reason, and the option that would allow it.
// Excludes, as far as detectable, proxied requests and those that a local browser sends for a
// foreign web page.
[[nodiscard]] std::string why_not_local(const LocalPrograms& local, const http::RequestHead& head);

}  // namespace strata::api
