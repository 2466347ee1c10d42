// Protocol and Handler: the interfaces that an API implements to plug into the request pipeline.
//
// Thread rule: a Protocol is shared by all loops; a Request and its Handler belong to the loop of
// their connection.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "common/auth/access/caller.h"
#include "common/auth/access/global_context.h"
#include "common/gateway/api.h"
#include "common/gateway/response.h"
#include "common/net/http/server.h"

namespace strata::gateway {

class Pipeline;
class FaultPlan;

// Per-request state, filled in by the pipeline's stages. Lives until the response has been sent.
struct Request {
  const Pipeline& pipeline;
  const http::RequestHead& head;
  async::ByteSource& body;
  const std::string& id;
  http::Summary& summary;
  http::Exchange* exchange = nullptr;  // for the pipeline only; null: it has no connection
  FaultPlan* fault_plan = nullptr;     // null: no rule or profile is active
  // The request skips authentication and authorization. Set by identify(), as are the summary's
  // operation and resource.
  bool is_public = false;
  // Set by authenticate.
  access::Caller caller{};
  std::string hint{};  // why the caller is anonymous; appended to permission errors

  void set_operation(const Operation& row) {
    summary.row = &row;
    summary.operation = row.name;
  }
};

// Request attributes for policy conditions. The caller adds time, region and account.
[[nodiscard]] access::RequestInfo request_info_of(const http::RequestHead& head);

// Handles one request of one API. The pipeline calls identify(), authenticate(), authorize() and
// run() in that order, once each, and stops at the first failure. Sending, logging and metrics are
// left to the pipeline.
class Handler {
 public:
  Handler(Request& request, const Api& api) : request_(request) { request.summary.api = &api; }
  virtual ~Handler() = default;
  Handler(const Handler&) = delete;
  Handler& operator=(const Handler&) = delete;

  // Determines the operation and its resource. May read a bounded part of the body.
  [[nodiscard]] virtual async::Task<Status> identify() = 0;
  // authenticate() and authorize() are skipped for public requests. By default both deny.
  [[nodiscard]] virtual Status authenticate();
  // Authorizes the identified operation. An operation that learns more from the body checks again.
  [[nodiscard]] virtual async::Task<Status> authorize();
  [[nodiscard]] virtual ResponseTask run() = 0;

  // Maps an error to the API's code. Must not expose internal details, which belong in the log.
  [[nodiscard]] virtual ApiError map_error(const Error& error) const = 0;
  // Like map_error(), for a request that the HTTP layer rejected with this status.
  [[nodiscard]] virtual ApiError map_http_error(int status, std::string_view why) const;
  // Builds the error response. error_headers: set by the operation; the pipeline adds them.
  [[nodiscard]] virtual Response render(const ApiError& error,
                                        const http::Headers& error_headers) const = 0;
  // Adds the headers that every response carries, errors included, such as request ids.
  virtual void add_common_headers(http::Headers& /*headers*/) const {}
  // Adds headers that need an asynchronous lookup, such as those from CORS rules.
  [[nodiscard]] virtual async::Task<void> finish(Response& response);
  // The log event name for internal errors.
  [[nodiscard]] virtual std::string failure_event() const;

 protected:
  Request& request_;
};

class Protocol {
 public:
  virtual ~Protocol() = default;

  // Selects the request's protocol when several APIs share a port. The head outlives the task.
  [[nodiscard]] virtual async::Task<Protocol*> choose(const http::RequestHead& head);
  [[nodiscard]] virtual std::unique_ptr<Handler> begin(Request& request) = 0;
};

// An authenticated caller of the block server's APIs, whose signatures the object server verifies.
struct Sender {
  access::Caller caller;
  std::string region{};  // from the signature's scope
  std::string hint{};    // see Request
};
using Authenticate =
    std::function<Result<Sender>(const http::RequestHead& head, std::string_view body)>;

}  // namespace strata::gateway
