// Pipeline: runs every request of every API through the same stages.
//
//   identify -> admit -> authenticate -> inject faults -> authorize -> run -> send -> record
//
// The API's Handler implements identify, authenticate, authorize and run. Their results go into the
// exchange's summary, which the listener's TrafficRecorder records.
//
// Thread rule: as http::Handler, on any number of loops at once.
#pragma once

#include <functional>
#include <utility>

#include "common/gateway/fault_injector.h"
#include "common/gateway/protocol.h"

namespace strata::gateway {

// Delays or rejects a request while this server's keys and rules may be stale. Not called for
// control and monitoring requests. Empty if they can never be stale.
using Admit = std::function<async::Task<Status>()>;

class Pipeline final : public http::Handler {
 public:
  // The protocol and the fault injector (which may be null) outlive this.
  explicit Pipeline(Protocol& protocol, FaultInjector* rules = nullptr, Admit admit = {})
      : protocol_(protocol), rules_(rules), admit_(std::move(admit)) {}

  [[nodiscard]] async::Task<void> handle(http::Exchange& exchange) override;
  [[nodiscard]] std::string refusal(int status, std::string_view why, std::string_view request_id,
                                    http::Headers& headers) override;

  // Runs a nested request, made by a batch or by the console. It passes the same stages under the
  // outer request's id, but the response is returned instead of sent. The arguments outlive the
  // task.
  [[nodiscard]] async::Task<Response> handle_nested(const Request& outer,
                                                    const http::RequestHead& head,
                                                    async::ByteSource& body,
                                                    http::Summary& summary) const;

 private:
  Protocol& protocol_;
  FaultInjector* const rules_;
  const Admit admit_;
};

}  // namespace strata::gateway
