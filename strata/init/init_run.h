// Applies an `--init` document before the server's ports are served. No server of the store applies
// an unchanged document again.
#pragma once

#include <string>

#include "blockdev/volume/catalog.h"
#include "common/gateway/protocol.h"
#include "strata/control/object_routes.h"
#include "strata/options/credentials.h"

namespace strata::events {
struct Hub;
}  // namespace strata::events
namespace strata::queues {
class Service;
}  // namespace strata::queues

namespace strata::app {

struct InitDeps {
  io::FileSystem& files;
  AccessDeps access;
  volume::Catalog& volumes;
  gateway::Protocol& s3;  // a listener of its own serves it meanwhile, on a Unix socket in `data`
  events::Hub& events;
  queues::Service& queues;
  const Credentials& owner;
  std::string region;
  std::string data;      // the data folder
  bool again = false;    // apply it even if it was applied before
  bool replace = false;  // apply it in any case, replace existing objects, and record nothing
};

// `init`: a file's path, or the document itself if it has a line break or begins with a brace. What
// is there already stays as it is, but for settings that the document names.
[[nodiscard]] Status run_init(const std::string& init, const InitDeps& deps);

}  // namespace strata::app
