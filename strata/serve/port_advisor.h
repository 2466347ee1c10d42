// PortAdvisor: explains the usual mistakes of clients on one HTTP port, in the error and the log:
// a wrong port, wrong credentials, and a service that this server lacks.
//
// Thread rule: on any number of loops at once, while the listeners run.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "common/gateway/advisor.h"
#include "common/gateway/protocol.h"
#include "objstore/services/iam/directory.h"
#include "strata/serve/client_kind.h"
#include "strata/serve/listeners.h"

namespace strata::app {

class PortAdvisor final : public gateway::Advisor {
 public:
  // port: the name of the listener's option, such as "gcs". All outlive this.
  PortAdvisor(std::string port, const ServeOptions& options, const Listeners& listeners,
              const iam::Directory& directory)
      : port_(std::move(port)), options_(options), listeners_(listeners), directory_(directory) {}

  [[nodiscard]] std::optional<gateway::Response> advise(gateway::Request& request,
                                                        const Error& cause,
                                                        gateway::ApiError& error) const override;

  // Sentences that say what this port is, and where `wanted` is served: "admin" for the console.
  // Only a client on this machine learns the address.
  [[nodiscard]] std::string directions(std::string_view wanted,
                                       const http::RequestHead& head) const;

 private:
  [[nodiscard]] bool is_wrong_port(ClientKind kind, const http::RequestHead& head,
                                   const gateway::ApiError& error) const;
  // Empty if the port's own client has nothing to learn beyond its credentials.
  [[nodiscard]] std::string advice_on_port(ClientKind kind, const http::RequestHead& head,
                                           const gateway::ApiError& error) const;

  const std::string port_;
  const ServeOptions& options_;
  const Listeners& listeners_;
  const iam::Directory& directory_;
};

// Stands before a port whose API would serve a lost client without an error: on the admin port it
// refuses the clouds' clients, and on any other it gives directions to a browser that asks for "/".
class LostClientFilter final : public gateway::Protocol {
 public:
  // Both outlive this.
  LostClientFilter(gateway::Protocol& api, const PortAdvisor& advisor, bool on_admin_port)
      : api_(api), advisor_(advisor), on_admin_port_(on_admin_port) {}

  [[nodiscard]] async::Task<gateway::Protocol*> choose(const http::RequestHead& head) override;
  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  [[nodiscard]] bool is_lost(const http::RequestHead& head) const;

  gateway::Protocol& api_;
  const PortAdvisor& advisor_;
  const bool on_admin_port_;
};

}  // namespace strata::app
