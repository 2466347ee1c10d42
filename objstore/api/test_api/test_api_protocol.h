// TestApiProtocol: exposes control routes to tests on an object API's port. All other requests are
// passed to the port's own API.
//
// Thread rule: as gateway::Protocol.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/gateway/protocol.h"
#include "common/gateway/route.h"
#include "objstore/api/shared/local_program.h"

namespace strata::test_api {

enum class Port : uint8_t { kS3, kGcs };

struct Config {
  bool testing = false;        // serve other emulators' paths; local programs need no key
  bool disposable = false;     // the data was only ever used for testing
  bool moto_probes = false;    // answer the requests with which suites wait for moto
  bool behind_proxy = false;   // so a request from this machine may be anybody's
  api::LocalPrograms local{};  // its key is not used
  std::vector<std::string> bucket_domains{};  // BUCKET.DOMAIN addresses a bucket
  gateway::Authenticate authenticate{};
  std::string owner{};  // the account whose own keys may call
  // Runs a call of the control API. The body outlives the task.
  std::function<gateway::ResponseTask(gateway::Channel channel, std::string method,
                                      std::string path, async::ByteSource& body)>
      call{};
};

class TestApiProtocol final : public gateway::Protocol {
 public:
  // api outlives this.
  TestApiProtocol(Port port, gateway::Protocol& api, Config config)
      : port_(port), api_(api), config_(std::move(config)) {}

  [[nodiscard]] async::Task<gateway::Protocol*> choose(const http::RequestHead& head) override;
  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  const Port port_;
  gateway::Protocol& api_;
  const Config config_;
};

}  // namespace strata::test_api
