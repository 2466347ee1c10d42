// Dispatches control requests to the router, and renders their errors.
#include "strata/control/control_api.h"

#include "common/base/codec/json.h"

namespace strata::app {
namespace {

// The socket's mode has decided who may call.
class ControlSocketHandler final : public ControlApiHandler {
 public:
  ControlSocketHandler(gateway::Request& request, const ControlApi& handler)
      : ControlApiHandler(request, gateway::kControlApi), handler_(handler) {}

  async::Task<Status> identify() override {
    request_.summary.operation = "Control";
    request_.is_public = true;
    co_return Status();
  }
  gateway::ResponseTask run() override {
    return handler_.call(gateway::Channel::kSocket, request_.head.method, request_.head.path,
                         request_.body);
  }

 private:
  const ControlApi& handler_;
};

}  // namespace

std::unique_ptr<gateway::Handler> ControlApi::begin(gateway::Request& request) {
  return std::make_unique<ControlSocketHandler>(request, *this);
}

gateway::ResponseTask ControlApi::call(gateway::Channel channel, std::string method,
                                       std::string path, async::ByteSource& body) const {
  gateway::ControlCall request{std::move(method), std::move(path), {}, channel};
  CO_TRY_ASSIGN(request.body, co_await http::read_all(body, codec::kJsonRequestBytesMax));
  async::Task<ControlResponse> task = router_.run(std::move(request));
  ControlResponse out = co_await std::move(task);
  co_return gateway::text_response(out.status, "application/json", std::move(out.body));
}

gateway::ApiError ControlApiHandler::map_error(const Error& error) const {
  return {control_status(error.code), code_name(error.code), error.message};
}

gateway::Response ControlApiHandler::render(const gateway::ApiError& error,
                                            const http::Headers& /*headers*/) const {
  return gateway::text_response(error.status, "application/json",
                                gateway::control_error_body(error.code, error.message));
}

}  // namespace strata::app
