// Whether a request comes from a program on this machine, which an emulator may trust.
#pragma once

#include <string>
#include <vector>

#include "common/http/message.h"

namespace strata::wire {

// Whom clients without credentials of their own stand for.
struct LocalPrograms {
  std::string key{};  // the access key of the owner; empty: they stand for nobody
  // They may come from other machines: for containers, whose clients come from outside.
  bool anywhere = false;
  std::vector<std::string> domains{};  // of this server beside the usual local ones, in lower case
};

// Why the request is not taken for such a program's, and the option that changes that; empty if it
// is. As far as can be told: not through a proxy, and not from a web page of somebody else, which a
// browser here would send along.
[[nodiscard]] std::string why_not_local(const LocalPrograms& local, const http::RequestHead& head);

}  // namespace strata::wire
