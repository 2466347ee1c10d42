// HttpEndpoints: the server's HTTP ports and control socket, with the protocol that serves each.
#pragma once

#include <list>
#include <memory>
#include <string>

#include "common/gateway/web_server.h"
#include "objstore/api/azure/missing_service.h"
#include "strata/console/console_api.h"
#include "strata/control/admin_api.h"
#include "strata/control/control_api.h"
#include "strata/serve/aws_router.h"
#include "strata/serve/certificate_monitor.h"
#include "strata/serve/google_azure_apis.h"
#include "strata/serve/listeners.h"
#include "strata/serve/port_advisor.h"
#include "strata/serve/server_health.h"
#include "strata/serve/services.h"
#include "strata/serve/testing_mark.h"

namespace strata::app {

// Thread rule: bound, started and stopped by one thread; the const methods from any in between.
class HttpEndpoints {
 public:
  // All outlive this.
  HttpEndpoints(Runtime& runtime, Services& services, const ServerHealth& health,
                const TestingMark& testing, ControlApi& control);

  // Binds the ports that the options ask for, and the control socket. Clients wait until start().
  [[nodiscard]] Status bind_requested();
  // Binds the ports that are on by default, where they are free. Call it after all other ports of
  // the server are bound, so that it takes none of them.
  [[nodiscard]] Status bind_defaults();
  void start();
  void stop_apis(Deadline deadline) { web_->stop_apis(deadline); }
  // Ends the console's jobs, the control socket and the admin port.
  void stop_admin(Deadline deadline);

  [[nodiscard]] const Listeners& listeners() const noexcept { return *web_; }
  [[nodiscard]] bool has_console() const noexcept { return console_ != nullptr; }
  [[nodiscard]] bool has_tls() const noexcept { return certificate_ != nullptr; }
  // The public URL of the S3 port, or else its bound address; empty if it has neither.
  [[nodiscard]] std::string s3_url() const;

 private:
  void add_test_api();
  [[nodiscard]] Status open_apis(bool by_default);
  // Takes any free port if the row's is taken, so that launchers still get their ready line.
  [[nodiscard]] Status open_azurite_port(Listeners::Row row);
  // Health and metrics, and the console unless it is switched off.
  [[nodiscard]] Status open_admin(const AccessDeps& access);
  [[nodiscard]] http::ServerLimits web_limits() noexcept;
  // Opens the row's port with an advisor.
  [[nodiscard]] Status open_advised(Listeners::Row row);

  Runtime& runtime_;
  const ServeOptions& options_;
  Services& services_;
  const TestingMark& testing_;
  ControlApi& control_;
  // Destroyed in reverse.
  AdminApi admin_api_;
  LocalStackStatus localstack_{runtime_};
  azure::MissingService azure_queues_{azure::MissingService::Kind::kQueue, runtime_.clock};
  azure::MissingService azure_tables_{azure::MissingService::Kind::kTable, runtime_.clock};
  std::unique_ptr<gateway::Protocol> minio_admin_;
  std::unique_ptr<gateway::Protocol> kms_;
  std::unique_ptr<AwsRouter> aws_router_;
  GoogleAzureApis google_azure_;
  std::unique_ptr<gateway::Protocol> s3_;   // aws_router_ with the test API in front
  std::unique_ptr<gateway::Protocol> gcs_;  // the same for GCS; null: it has no port
  std::unique_ptr<Comparison> comparison_;
  std::unique_ptr<ImageJobs> images_;
  std::unique_ptr<ConsoleApi> console_;              // null: switched off
  std::unique_ptr<CertificateMonitor> certificate_;  // null: no TLS
  std::list<PortAdvisor> advisors_;
  std::list<LostClientFilter> filters_;
  std::unique_ptr<Listeners> web_;
  std::unique_ptr<gateway::WebServer> control_server_;
};

}  // namespace strata::app
