#include "blockdev/cloud/ec2/ec2_service.h"

#include <algorithm>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "blockdev/cloud/ec2/ec2_access.h"
#include "blockdev/cloud/ec2/ec2_operations.h"
#include "common/base/log.h"
#include "objstore/iam/query_api.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kEc2Namespace = "http://ec2.amazonaws.com/doc/2016-11-15/";
constexpr size_t kEc2ParametersMax = 4000;
constexpr uint64_t kEc2CallBytes = 512 * kKiB;
constexpr std::string_view kDryRun = "DryRunOperation";
constexpr std::string_view kNoAction = "InvalidAction";

struct Ec2Failure {
  int status = 400;
  std::string_view code;
  std::string message;
};

// What the room of signatures says, as EC2 does.
Ec2Failure signature_failure(const Error& error) {
  if (error.reason == "InvalidAccessKeyId" || error.reason == "InvalidToken") {
    return {401, "AuthFailure", "AWS was not able to validate the provided access credentials"};
  }
  if (error.reason == "ExpiredToken") return {400, "RequestExpired", error.message};
  return {error.code == Code::kPermissionDenied ? 403 : 400, "AuthFailure", error.message};
}

bool is_ec2_code(std::string_view reason) {
  return !reason.empty() && reason.front() >= 'A' && reason.front() <= 'Z';
}

Ec2Failure failure_of(const Error& error) {
  constexpr std::string_view kOfSignatures[] = {"InvalidAccessKeyId", "InvalidToken",
                                                "ExpiredToken", "SignatureDoesNotMatch"};
  if (std::ranges::find(kOfSignatures, error.reason) != std::end(kOfSignatures)) {
    return signature_failure(error);
  }
  if (error.reason == kDryRun) return {412, kDryRun, error.message};
  if (error.reason == cloud::kKeyAway) {
    return {400, "InvalidKMSKey.InvalidState", error.message};
  }
  if (is_ec2_code(error.reason)) {
    return {error.code == Code::kPermissionDenied ? 403 : 400, error.reason, error.message};
  }
  switch (error.code) {
    case Code::kPermissionDenied:
    case Code::kUnauthenticated:
      return signature_failure(error);
    case Code::kInvalidArgument:
    case Code::kTooLarge:
    case Code::kOutOfRange:
      return {400, cloud::kValue, error.message};
    case Code::kUnsupported:
      return {400, cloud::kUnsupported, error.message};
    case Code::kNotFound:
    case Code::kAlreadyExists:
    case Code::kConflict:
      return {400, cloud::kIncorrectState, error.message};
    case Code::kNoSpace:
      return {400, cloud::kNoRoom, error.message};
    case Code::kBusy:
    case Code::kClosed:
    case Code::kTimeout:
      return {503, "Unavailable", "The server is overloaded or stops; try again."};
    default:
      return {500, "InternalError", "The call could not be carried out."};
  }
}

// "VolumeId" of "VolumeId.1".
std::string_view first_part(std::string_view parameter) {
  return parameter.substr(0, parameter.find('.'));
}

Status check_parameters(const iam::Parameters& parameters, const Ec2Operation& operation) {
  const std::string known = " Action DryRun Version " + std::string(operation.parameters) + " ";
  for (const auto& [name, value] : parameters) {
    const std::string_view part = first_part(name);
    const bool plain = part.find(' ') == std::string_view::npos;
    if (plain && known.find(" " + std::string(part) + " ") != std::string::npos) continue;
    return cloud::error("UnknownParameter", "The parameter " + std::string(part.substr(0, 64)) +
                                                " is not served here.");
  }
  return {};
}

}  // namespace

s3::ServiceBounds Ec2Service::bounds() const noexcept {
  return {.body_bytes_max = iam::kFormBytesMax, .memory_bytes = kEc2CallBytes};
}

s3::ServiceAnswer Ec2Service::refuse(const Error& why, std::string_view request_id) {
  const Ec2Failure failure = failure_of(why);
  if (failure.status == 500) {
    log::error("ec2.call_failed", {{"request_id", request_id}, {"error", why.to_string()}});
  }
  codec::XmlWriter xml("Response", "");
  xml.open("Errors").open("Error");
  xml.element("Code", failure.code).element("Message", failure.message);
  xml.close().close().element("RequestID", request_id);
  s3::ServiceAnswer out;
  out.head.status = failure.status;
  out.head.fields.add("content-type", "text/xml;charset=UTF-8");
  out.body = xml.finish();
  return out;
}

Result<std::string> Ec2Service::carry_out(const s3::ServiceCall& request, std::string_view& name) {
  const auto parsed =
      iam::parse_form(request.body.empty() ? request.head.query : request.body, kEc2ParametersMax);
  if (!parsed.ok()) return cloud::error("MalformedQueryString", parsed.error().message);
  const auto action = parsed->find("Action");
  if (action == parsed->end()) {
    return cloud::error("MissingAction", "The request names no Action.");
  }
  const std::span<const Ec2Operation> all = ec2_operations();
  const auto operation =
      std::ranges::find(all, std::string_view(action->second), &Ec2Operation::name);
  if (operation == all.end()) {
    return cloud::error(kNoAction, "The action " + action->second.substr(0, 64) +
                                       " is not valid for this web service.");
  }
  name = operation->name;
  if (operation->run == nullptr) {
    return cloud::error(cloud::kUnsupported,
                        "This server does not serve " + std::string(operation->name) + ".");
  }
  TRY(check_parameters(*parsed, *operation));
  codec::XmlWriter xml(std::string(operation->name) + "Response", kEc2Namespace);
  xml.element("requestId", request.request_id);
  Ec2Call call{*parsed, request.caller, request.connection, volumes_, snapshots_, images_, tasks_,
               xml};
  TRY(check_ec2_access(call, *operation));
  TRY_ASSIGN(const bool dry, call.flag("DryRun"));
  if (dry) {
    return cloud::error(kDryRun, "Request would have succeeded, but DryRun flag is set.");
  }
  TRY(operation->run(call));
  return xml.finish();
}

s3::ServiceAnswer Ec2Service::answer_now(const s3::ServiceCall& call) {
  std::string_view operation = "EC2";
  Result<std::string> done = carry_out(call, operation);
  s3::ServiceAnswer out;
  if (done.ok()) {
    out.head.fields.add("content-type", "text/xml;charset=UTF-8");
    out.body = std::move(*done);
  } else {
    out = refuse(done.error(), call.request_id);
  }
  out.operation = operation;
  return out;
}

async::Task<s3::ServiceAnswer> Ec2Service::answer(const s3::ServiceCall& call) {
  auto work = [this, &call] { return answer_now(call); };
  s3::ServiceAnswer out = co_await pool_.run(std::move(work));
  co_return std::move(out);
}

}  // namespace strata::cloud
