// Server: the whole running program. It starts its parts in order, and stops them in order.
#pragma once

#include <atomic>
#include <memory>

#include "strata/routes/status.h"
#include "strata/serve/banner.h"
#include "strata/serve/http_endpoints.h"
#include "strata/serve/runtime.h"
#include "strata/serve/server_health.h"
#include "strata/serve/server_reset.h"
#include "strata/serve/server_states.h"
#include "strata/serve/services.h"
#include "strata/serve/testing_mark.h"

namespace strata::app {

// Thread rule: started and stopped by one thread; status() from any thread in between.
class Server {
 public:
  // Locks the data folder, recovers its data, and serves. kConflict with the reason
  // kDataInUseReason if another server has the folder.
  [[nodiscard]] static Result<std::unique_ptr<Server>> start(ServeOptions options,
                                                             Credentials credentials,
                                                             InitScripts& scripts);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // Accepts no new requests, finishes those in flight until the deadline, and stops the services.
  void stop(Deadline deadline);

  // Prints the ready lines of the emulator that this server stands in for.
  void announce_ready() const;

  [[nodiscard]] routes::ServerStatus status() const;
  [[nodiscard]] BannerInfo banner_info() const;
  [[nodiscard]] const ServerHealth& health() const noexcept { return health_; }

 private:
  Server(ServeOptions options, Credentials credentials, InitScripts& scripts);
  [[nodiscard]] Status open_storage();
  [[nodiscard]] Status open_control();
  [[nodiscard]] Status bind_and_serve();

  // Destroyed in reverse.
  Runtime runtime_;
  const ServeOptions& options_ = runtime_.options;
  TestingMark testing_{runtime_};
  Services services_{runtime_};
  ServerHealth health_{runtime_, services_};
  std::unique_ptr<ServerReset> reset_;
  std::unique_ptr<ServerStates> states_;
  std::unique_ptr<ControlApi> control_;
  std::unique_ptr<HttpEndpoints> endpoints_;
  std::unique_ptr<events::Dispatcher> dispatcher_;  // after its targets
  std::atomic<int64_t> ready_ms_{0};
};

}  // namespace strata::app
