// LocalStackStatus: the documents that scripts poll while they wait for LocalStack.
//
//   /_localstack/health, /info, /init, /init/STAGE      on every server
//   /health, /                                          with --like localstack
#pragma once

#include <atomic>
#include <map>
#include <string>
#include <string_view>

#include "common/gateway/protocol.h"
#include "strata/serve/runtime.h"

namespace strata::app {

inline constexpr std::string_view kLocalStackPaths = "/_localstack/";

// Thread rule: as gateway::Protocol.
class LocalStackStatus final : public gateway::Protocol {
 public:
  // runtime outlives this.
  explicit LocalStackStatus(Runtime& runtime);

  // Whether the request is for this, unless it is a valid S3 request too.
  [[nodiscard]] bool serves(const http::RequestHead& head) const;
  // From now on the service is "running".
  void record_use(std::string_view service);
  // Empty if the request names no document.
  [[nodiscard]] std::string document(const http::RequestHead& head) const;

  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  struct Service {
    bool served = false;
    std::string_view state_before_use = "disabled";
    std::atomic<bool> used{false};
  };

  void read_service_variables();
  [[nodiscard]] std::string health(bool with_features) const;
  [[nodiscard]] std::string info() const;

  const Runtime& runtime_;
  const bool like_localstack_;
  const std::string session_id_;
  std::map<std::string, Service, std::less<>> services_;
};

}  // namespace strata::app
