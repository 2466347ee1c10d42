// Checks the service and region of a console call to SQS or SNS, and forwards it.
#include "strata/console/queue_calls.h"

#include <algorithm>

#include "common/gateway/parameters.h"
#include "strata/console/console_response.h"

namespace strata::app {
namespace {

// A message of 1 MiB with every byte escaped, as SQS itself takes.
constexpr size_t kQueueFormBytesMax = 4 * kMiB;
constexpr size_t kQueueRegionBytesMax = 64;

// Empty for the server's own.
Result<std::string> asked_region(std::string_view query) {
  TRY_ASSIGN(const gateway::Parameters asked, gateway::Parameters::parse(query));
  const std::string_view region = asked.get("region");
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_';
  };
  if (region.size() > kQueueRegionBytesMax || !std::ranges::all_of(region, is_plain)) {
    return Error(Code::kInvalidArgument, kInvalidRequestReason,
                 "a region is up to 64 letters, digits, dashes and underscores");
  }
  return std::string(region);
}

}  // namespace

gateway::ResponseTask handle_queue_call(gateway::Request& request, const SignedCalls& calls,
                                        const sigv4::Keys& keys, std::string s3_url) {
  const std::string_view name = std::string_view(request.head.path).substr(kQueuesPath.size());
  if (name != "/sqs" && name != "/sns" && name != "/peek") {
    co_return Error(Code::kNotFound, "the console has no " + request.head.path);
  }
  InternalCall call{.method = "POST", .service = name == "/sns" ? "sns" : "sqs"};
  call.public_url = std::move(s3_url);
  if (name == "/peek") call.headers.add("x-strata-peek", "1");
  CO_TRY_ASSIGN(call.region, asked_region(request.head.query));
  CO_TRY_ASSIGN(call.body, co_await http::read_all(request.body, kQueueFormBytesMax));
  Result<gateway::Response> response = co_await calls.send(request, keys, call, &request.summary);
  co_return std::move(response);
}

}  // namespace strata::app
