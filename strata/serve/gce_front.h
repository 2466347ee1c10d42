// GceFront: Compute Engine's listener, over the volumes that EC2's API has too.
#pragma once

#include <memory>

#include "blockdev/cloud/gce/gce_handler.h"
#include "common/async/loop_threads.h"
#include "common/front/web_server.h"
#include "common/http/server.h"
#include "common/tls/current_context.h"
#include "strata/options/credentials.h"
#include "strata/options/options.h"

namespace strata::roof {

// Thread rule: opened and destroyed by one thread.
class GceFront {
 public:
  // What it stands on; outlives this.
  struct Ground {
    cloud::GceHandler::Parts parts;
    async::LoopThreads& loops;
    metrics::Registry& registry;
    io::FileSystem& files;
  };

  // Null where the options want none, or where nobody named a port and the usual one is taken. tls:
  // null for plain HTTP; outlives this.
  [[nodiscard]] static Result<std::unique_ptr<GceFront>> open(const ServeOptions& options,
                                                              const Credentials& credentials,
                                                              const Ground& ground,
                                                              http::ServerLimits limits,
                                                              const tls::CurrentContext* tls);
  [[nodiscard]] front::WebServer& server() noexcept { return *server_; }

 private:
  GceFront() = default;
  std::unique_ptr<http::Handler> handler_;
  std::unique_ptr<front::WebServer> server_;
};

}  // namespace strata::roof
