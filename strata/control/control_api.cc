// Dispatches control requests to the mounted routes, and renders their errors.
#include "strata/control/control_api.h"

#include <algorithm>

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

// Whether the path is the prefix or below it.
bool is_under(std::string_view path, std::string_view prefix) {
  return path.starts_with(prefix) && (path.size() == prefix.size() || path[prefix.size()] == '/');
}

}  // namespace

void ControlApi::mount(std::string prefix, ControlRoute route) {
  routes_.emplace_back(std::move(prefix), std::move(route));
}

void ControlApi::mount_waiting(std::string prefix, gateway::AsyncControlRoute route) {
  waiting_routes_.emplace_back(std::move(prefix), std::move(route));
}

std::unique_ptr<gateway::Handler> ControlApi::begin(gateway::Request& request) {
  return std::make_unique<ControlSocketHandler>(request, *this);
}

gateway::ResponseTask ControlApi::call(gateway::Channel channel, std::string method,
                                       std::string path, async::ByteSource& body) const {
  CO_TRY_ASSIGN(const std::string text, co_await http::read_all(body, codec::kJsonRequestBytesMax));
  for (const auto& waiting : waiting_routes_) {
    if (channel == gateway::Channel::kNetwork || !is_under(path, waiting.first)) continue;
    async::Task<ControlResponse> task = waiting.second(method, path, text);
    ControlResponse reply = co_await std::move(task);
    co_return gateway::text_response(reply.status, "application/json", std::move(reply.body));
  }
  const auto is_mounted = [&](const auto& route) { return is_under(path, route.first); };
  const auto mounted = std::ranges::find_if(routes_, is_mounted);
  if (channel == gateway::Channel::kNetwork || mounted == routes_.end()) {
    async::Task<ControlResponse> task = router_.run({method, path, text, channel});
    ControlResponse reply = co_await std::move(task);
    co_return gateway::text_response(reply.status, "application/json", std::move(reply.body));
  }
  auto work = [&] { return mounted->second(method, path, text); };
  ControlResponse out = co_await pool_.run(std::move(work));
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
