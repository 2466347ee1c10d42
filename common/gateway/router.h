// Router: pairs the control API's routes with their handlers, and runs a call.
//
// Thread rule: routes are added before the first call; calls come from any loop.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/gateway/control_response.h"
#include "common/gateway/route.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/task.h"

namespace strata::gateway {

struct ControlCall {
  std::string method;
  std::string path;  // without a query, still encoded
  std::string body;
  Channel channel = Channel::kNetwork;
};

// A body that a handler has encoded by itself, and returns in place of its route's Response.
struct EncodedResponse {
  std::string body;
};

class Router {
 public:
  struct Entry {
    RouteInfo info;
    const codec::JsonType* request = nullptr;
    const codec::JsonType* response = nullptr;
    // One of these is set. They return the response's JSON.
    std::function<Result<std::string>(const codec::JsonInput&, Channel, int& status)> blocking{};
    std::function<async::Task<Result<std::string>>(const codec::JsonInput&)> waiting{};
  };

  // pool outlives the router.
  explicit Router(async::BlockingPool& pool) : pool_(pool) {}

  // The handler runs on a pool thread and may block. It takes (), (request) or (request, Channel),
  // and returns Response, Result<Response> or, for an Empty response, Status. A Response with
  // http_status() overrides the route's status.
  template <typename Request, typename Response, typename Handler>
  void add(const Route<Request, Response>& route, Handler handler) {
    add_entry(route).blocking = [handler = std::move(handler)](
                                    const codec::JsonInput& in, [[maybe_unused]] Channel channel,
                                    [[maybe_unused]] int& status) -> Result<std::string> {
      Request request{};
      TRY(codec::JsonCodec<Request>::read(in, request));
      if constexpr (kHasStatus<Response>) {
        TRY_ASSIGN(const Response response, handler(request));
        status = response.http_status();
        return codec::encode_json(response);
      } else if constexpr (std::invocable<Handler, Request&>) {
        return encode<Response>(handler(request));
      } else if constexpr (std::invocable<Handler, Request&, Channel>) {
        return encode<Response>(handler(request, channel));
      } else {
        return encode<Response>(handler());
      }
    };
  }

  // The handler takes the request by value and returns Task<Result<Response>>. It runs on the
  // caller's loop, so it can wait without holding a thread.
  template <typename Request, typename Response, typename Handler>
  void add_waiting(const Route<Request, Response>& route, Handler handler) {
    add_entry(route).waiting = [handler = std::move(handler)](const codec::JsonInput& in) {
      return run_waiting<Request, Response>(handler, in);
    };
  }

  // Runs a POST to `path` with {"action": "NAME", ...} as a POST to path/NAME.
  void add_action_path(std::string path) { action_paths_.push_back(std::move(path)); }

  // Refuses `prefix` and every path below it, in place of routes that this server lacks.
  void refuse(std::string prefix, Error why);

  // 404 for a path that the call's channel does not have; 405 for another method. A fixed segment
  // wins over a parameter.
  [[nodiscard]] async::Task<ControlResponse> run(ControlCall call) const;

  [[nodiscard]] const std::vector<Entry>& entries() const noexcept { return entries_; }

 private:
  template <typename Response>
  static constexpr bool kHasStatus = requires { &Response::http_status; };

  template <typename Request, typename Response>
  Entry& add_entry(const Route<Request, Response>& route) {
    return entries_.emplace_back(
        Entry{route.info, &codec::kJsonType<Request>, &codec::kJsonType<Response>});
  }

  template <typename Response>
  static Result<std::string> encode(const Result<Response>& response) {
    if (!response.ok()) return response.error();
    return codec::encode_json(*response);
  }
  template <typename Response>
  static Result<std::string> encode(Result<EncodedResponse> response) {
    if (!response.ok()) return response.error();
    return std::move(response->body);
  }
  template <std::same_as<Empty> Response>
  static Result<std::string> encode(const Status& status) {
    if (!status.ok()) return status.error();
    return std::string("{}");
  }

  template <typename Request, typename Response, typename Handler>
  static async::Task<Result<std::string>> run_waiting(const Handler& handler,
                                                      const codec::JsonInput& in) {
    Request request{};
    CO_TRY(codec::JsonCodec<Request>::read(in, request));
    auto task = handler(std::move(request));
    auto response = co_await std::move(task);
    co_return encode<Response>(std::move(response));
  }

  [[nodiscard]] Result<const Entry*> find(const ControlCall& call) const;
  // Also appends the action to the call's path.
  [[nodiscard]] Result<const Entry*> find_action(ControlCall& call) const;

  async::BlockingPool& pool_;
  std::vector<Entry> entries_;
  std::vector<std::string> action_paths_;
  std::vector<std::pair<std::string, Error>> refusals_;
};

}  // namespace strata::gateway
