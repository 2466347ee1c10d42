// FaultInjector and FaultPlan: the pipeline's hooks for fault rules and performance profiles.
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "common/gateway/response.h"
#include "common/net/http/server.h"

namespace strata::gateway {

struct Request;
class Handler;

// The faults applied to one request. Lives on the request's loop until the response has been sent.
class FaultPlan {
 public:
  virtual ~FaultPlan() = default;

  // The request's body as the operation gets it.
  [[nodiscard]] virtual async::ByteSource& body() noexcept = 0;
  // Called after authentication and before authorization. May wait. A returned response replaces
  // the operation. Both arguments outlive this.
  [[nodiscard]] virtual async::Task<std::optional<Response>> before(Request& request,
                                                                    const Handler& handler) = 0;
  // Before the response is sent. It may wait, change the response, or reset the connection.
  [[nodiscard]] virtual async::Task<void> after(Response& response) = 0;

  // Called by multi-key operations for each key. Returns an error to report instead of processing
  // it.
  [[nodiscard]] virtual std::optional<ApiError> error_of_key(std::string_view key) = 0;
  // Called by listings. Returns a limit on the page's entries, which is 0 only if may_be_empty.
  [[nodiscard]] virtual std::optional<size_t> entries_of_page(bool may_be_empty) = 0;
  // Called by listings with the size of the page that they return.
  virtual void page_listed(size_t /*entries*/) {}
};

// Thread rule: on any number of loops at once.
class FaultInjector {
 public:
  virtual ~FaultInjector() = default;
  // Returns null if no fault can apply. within: the request is part of the exchange's batch, and
  // `body` is that part's. Exchange and body outlive the plan.
  [[nodiscard]] virtual std::unique_ptr<FaultPlan> plan_for(http::Exchange& exchange,
                                                            async::ByteSource& body,
                                                            bool within) = 0;
};

}  // namespace strata::gateway
