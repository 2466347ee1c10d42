// Authenticates a disk API request, reads its body, and runs it on the blocking pool.
#include "blockdev/api/shared/cloud_api_handler.h"

#include <utility>

#include "common/runtime/async/take_memory.h"

namespace strata::cloud {
namespace {

// These resources have no ETag or time to compare conditional headers with. If-None-Match on a GET
// is harmless: it gets the full response.
Status refuse_conditions(const http::RequestHead& head) {
  for (const std::string_view name : {"if-match", "if-none-match", "if-unmodified-since"}) {
    if (head.headers.get(name).empty() || (name == "if-none-match" && head.method == "GET"))
      continue;
    return Error(Code::kUnsupported,
                 "This API does not apply the header " + std::string(name) + ".");
  }
  return {};
}

}  // namespace

async::Task<Status> CloudApiHandler::read_body(size_t bytes_max, uint64_t memory_bytes) {
  CO_TRY_ASSIGN(memory_, co_await async::take_memory(deps_.memory, memory_bytes));
  CO_TRY_ASSIGN(body_, co_await http::read_all(request_.body, bytes_max));
  co_return Status();
}

Status CloudApiHandler::authenticate() {
  TRY_ASSIGN(gateway::Sender sender, deps_.authenticate(request_.head, body_));
  request_.caller = std::move(sender.caller);
  request_.hint = std::move(sender.hint);
  region_ = std::move(sender.region);
  connection_ = gateway::request_info_of(request_.head);
  connection_.region = region_;
  connection_.now_ms = deps_.clock.wall_now().time_since_epoch().count();
  return {};
}

async::Task<Status> CloudApiHandler::authorize() {
  co_return Status();
}

gateway::ResponseTask CloudApiHandler::run() {
  CO_TRY(refuse_conditions(request_.head));
  auto blocking = [this] { return work(); };
  Result<gateway::Response> done = co_await deps_.pool.run(std::move(blocking));
  // Log the internal errors that the client is not shown.
  if (!done.ok() && map_error(done.error()).status == 500) {
    co_return Error(Code::kInternal, done.error().to_string());
  }
  co_return std::move(done);
}

std::string CloudApiHandler::failure_event() const {
  return std::string(request_.summary.api->name) + ".call_failed";
}

AwsApiHandler::AwsApiHandler(gateway::Request& request, const gateway::Api& api,
                             std::string_view name, const ApiDeps& deps)
    : CloudApiHandler(request, api, deps), name_(name) {
  request.summary.operation = "ServiceCall";
}

Status AwsApiHandler::authenticate() {
  TRY(CloudApiHandler::authenticate());
  request_.summary.operation = name_;
  if (row_ != nullptr) request_.set_operation(*row_);
  return {};
}

void AwsApiHandler::add_common_headers(http::Headers& headers) const {
  headers.add("x-amzn-requestid", request_.id);
  headers.add("x-amz-request-id", request_.id);
}

}  // namespace strata::cloud
