// GcsFront: Google Cloud Storage's listener beside S3's, over the same object store.
#pragma once

#include <memory>

#include "common/async/loop_threads.h"
#include "common/base/random.h"
#include "common/front/web_server.h"
#include "common/http/server.h"
#include "common/io/clock.h"
#include "common/io/file_system.h"
#include "common/metrics/metrics.h"
#include "common/tls/current_context.h"
#include "strata/options/credentials.h"
#include "strata/options/options.h"
#include "strata/serve/object_half.h"

namespace strata::roof {

// Thread rule: opened and destroyed by one thread.
class GcsFront {
 public:
  // What it stands on; outlives this.
  struct Ground {
    ObjectHalf& objects;
    async::LoopThreads& loops;
    metrics::Registry& registry;
    const io::Clock& clock;
    MemoryAccount& memory;
    RandomSource& random;
    io::FileSystem& files;
  };

  // Null where the options want none, or where nobody named a port and the usual one is taken. tls:
  // null for plain HTTP; outlives this.
  [[nodiscard]] static Result<std::unique_ptr<GcsFront>> open(const ServeOptions& options,
                                                              const Credentials& credentials,
                                                              Ground ground,
                                                              http::ServerLimits limits,
                                                              const tls::CurrentContext* tls);
  [[nodiscard]] front::WebServer& server() noexcept { return *server_; }
  void start();
  void stop(Deadline deadline);

 private:
  GcsFront() = default;
  std::unique_ptr<http::Handler> handler_;
  std::unique_ptr<front::WebServer> server_;
  std::unique_ptr<front::WebServer> plain_server_;  // of ServeOptions::gcs_plain; or null
};

}  // namespace strata::roof
