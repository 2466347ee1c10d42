// SignedCalls: signs calls of AWS's APIs with a session's key, and runs them in this process. So
// everything is decided as for any other client that has the key.
//
// Thread rule: any loop.
#pragma once

#include <string>
#include <string_view>

#include "common/auth/sigv4/client.h"
#include "common/gateway/pipeline.h"
#include "common/net/http/server.h"
#include "common/runtime/io/clock.h"

namespace strata::app {

struct InternalCall {
  std::string method = "GET";
  std::string path = "/";  // encoded
  std::string query{};     // encoded
  std::string body{};      // a form, for all services but S3
  std::string_view service = "s3";
  std::string region{};      // empty: the server's
  std::string public_url{};  // for the URLs that the service writes; empty: the console's
  http::Headers headers{};
};
// All arguments outlive the tasks; `outer` is the browser's request.
class SignedCalls {
 public:
  // s3 and clock outlive this.
  SignedCalls(gateway::Protocol& s3, const io::Clock& clock, std::string region)
      : s3_(s3), clock_(clock), region_(std::move(region)) {}

  // Forwards a request to /console/s3, streaming both ways.
  [[nodiscard]] gateway::ResponseTask pass(gateway::Request& outer, const sigv4::Keys& keys) const;
  // Forwards an IAM or STS form.
  [[nodiscard]] gateway::ResponseTask pass_form(gateway::Request& outer,
                                                const sigv4::Keys& keys) const;
  // A call of the console's own. summary: where it is recorded; null: nowhere.
  [[nodiscard]] gateway::ResponseTask send(const gateway::Request& outer, const sigv4::Keys& keys,
                                           const InternalCall& call,
                                           http::Summary* summary = nullptr) const;

  [[nodiscard]] const std::string& region() const noexcept { return region_; }

 private:
  [[nodiscard]] Result<http::RequestHead> signed_head(const http::RequestHead& outer,
                                                      const InternalCall& call,
                                                      http::Headers headers,
                                                      const sigv4::Keys& keys) const;

  const gateway::Pipeline s3_;
  const io::Clock& clock_;
  const std::string region_;
};

}  // namespace strata::app
