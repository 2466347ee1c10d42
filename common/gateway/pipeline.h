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

#include "common/gateway/advisor.h"
#include "common/gateway/fault_injector.h"
#include "common/gateway/protocol.h"

namespace strata::gateway {

// Delays or rejects a request while this server's keys and rules may be stale. Not called for
// control and monitoring requests. Empty if they can never be stale.
using Admit = std::function<async::Task<Status>()>;

class Pipeline final : public http::Handler {
 public:
  // The protocol, the fault injector and the advisor outlive this. The last two may be null.
  explicit Pipeline(Protocol& protocol, FaultInjector* rules = nullptr, Admit admit = {},
                    const Advisor* advisor = nullptr)
      : protocol_(protocol), rules_(rules), admit_(std::move(admit)), advisor_(advisor) {}

  [[nodiscard]] const Advisor* advisor() const noexcept { return advisor_; }

  [[nodiscard]] async::Task<void> handle(http::Exchange& exchange) override;
  [[nodiscard]] std::string refusal(int status, std::string_view why, std::string_view request_id,
                                    http::Headers& headers) override;
  [[nodiscard]] std::string_view refusal_code(int status) override;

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
  const Advisor* const advisor_;
};

}  // namespace strata::gateway
