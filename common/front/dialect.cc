// Default implementations of the Protocol and Handler methods.
#include "common/front/dialect.h"

namespace strata::front {

access::RequestFacts facts_of(const http::RequestHead& head) {
  return {.client = head.client,
          .secure = head.secure,
          .user_agent = head.fields.find("user-agent"),
          .referer = head.fields.find("referer")};
}

Status Steps::authenticate() {
  return Error(Code::kUnauthenticated, "This API knows no callers.");
}

async::Task<Status> Steps::authorize() {
  co_return Error(Code::kPermissionDenied, "This API grants no permissions.");
}

WireError Steps::word_refusal(int status, std::string_view why) const {
  const Code code = status == 503   ? Code::kBusy
                    : status == 500 ? Code::kInternal
                                    : Code::kInvalidArgument;
  WireError error = word(Error(code, ""));
  error.status = status;
  error.message = why;
  return error;
}

async::Task<void> Steps::finish(Answer& /*answer*/) {
  co_return;
}

std::string Steps::failure_event() const {
  return std::string(request_.summary.api) + ".request_failed";
}

async::Task<Dialect*> Dialect::choose(const http::RequestHead& /*head*/) {
  co_return this;
}

}  // namespace strata::front
