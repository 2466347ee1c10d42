// Default implementations of the Protocol and Handler methods.
#include "common/gateway/protocol.h"

namespace strata::gateway {

access::RequestInfo request_info_of(const http::RequestHead& head) {
  return {.client = head.client,
          .secure = head.secure,
          .user_agent = head.headers.find("user-agent"),
          .referer = head.headers.find("referer")};
}

Status Handler::authenticate() {
  return Error(Code::kUnauthenticated, "This API knows no callers.");
}

async::Task<Status> Handler::authorize() {
  co_return Error(Code::kPermissionDenied, "This API grants no permissions.");
}

ApiError Handler::map_http_error(int status, std::string_view why) const {
  const Code code = status == 503   ? Code::kBusy
                    : status == 500 ? Code::kInternal
                                    : Code::kInvalidArgument;
  ApiError error = map_error(Error(code, ""));
  error.status = status;
  error.message = why;
  return error;
}

async::Task<void> Handler::finish(Response& /*response*/) {
  co_return;
}

std::string Handler::failure_event() const {
  return std::string(request_.summary.api->name) + ".request_failed";
}

async::Task<Protocol*> Protocol::choose(const http::RequestHead& /*head*/) {
  co_return this;
}

}  // namespace strata::gateway
