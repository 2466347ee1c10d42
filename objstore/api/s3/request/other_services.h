// Detects requests for unsupported services around S3, such as S3 Tables and Lambda.
#pragma once

#include <string_view>

#include "common/gateway/response.h"
#include "common/net/http/message.h"

namespace strata::s3 {

// For the error of a call to any AWS service that is not served. Needs no escaping in JSON.
inline constexpr std::string_view kMissingServiceAdvice =
    "Of the services of AWS, Strata has S3, IAM, STS, SQS, SNS, EBS, the disks of EC2 and "
    "KMS's DescribeKey. Give any other its own endpoint, as with AWS_ENDPOINT_URL_DYNAMODB.";

// What AWS calls the service that the request is signed for, if it is one of these; else empty.
[[nodiscard]] std::string_view other_service_of(const http::RequestHead& head);

// Whether the clients of that service read errors as JSON.
[[nodiscard]] bool reads_json_errors(std::string_view service) noexcept;

// The error's message must not need JSON escaping.
[[nodiscard]] gateway::Response json_error(const gateway::ApiError& error);

// The permanent error for a call to that service, which names it.
[[nodiscard]] gateway::ApiError refusal_of_service(std::string_view service);

}  // namespace strata::s3
