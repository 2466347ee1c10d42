// The console's SQS and SNS calls, signed with the session's key.
//
//   POST /console/queues/sqs, /console/queues/sns   a form of the query protocol
//   POST /console/queues/peek                       a ReceiveMessage that changes nothing
//
// ?region=NAME chooses another region than the server's.
#pragma once

#include <string>
#include <string_view>

#include "strata/console/signed_calls.h"

namespace strata::app {

inline constexpr std::string_view kQueuesPath = "/console/queues";

// s3_url: where clients reach the queues, for the URLs in responses and in a topic's messages;
// empty without an S3 port. The references outlive the task.
[[nodiscard]] gateway::ResponseTask handle_queue_call(gateway::Request& request,
                                                      const SignedCalls& calls,
                                                      const sigv4::Keys& keys, std::string s3_url);

}  // namespace strata::app
