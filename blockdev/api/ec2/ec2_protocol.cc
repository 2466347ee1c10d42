// EC2's request handler: parses the form, runs the action, and maps errors to XML.
#include "blockdev/api/ec2/ec2_protocol.h"

#include <algorithm>

#include "blockdev/api/ec2/ec2_operations.h"
#include "blockdev/api/ec2/ec2_zones.h"
#include "blockdev/api/resources/cloud_errors.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kEc2Namespace = "http://ec2.amazonaws.com/doc/2016-11-15/";
constexpr size_t kEc2ParametersMax = 4000;
constexpr size_t kEc2DepthMax = 6;  // parts of a name; no list that is read lies deeper
constexpr uint64_t kEc2CallBytes = 512 * kKiB;
constexpr std::string_view kEc2Xml = "text/xml;charset=UTF-8";
constexpr std::string_view kDryRun = "DryRunOperation";
constexpr std::string_view kNoAction = "InvalidAction";

gateway::ApiError failure_of(const Error& error) {
  if (error.reason == "InvalidAccessKeyId" || error.reason == "InvalidToken") {
    return {401, "AuthFailure", "AWS was not able to validate the provided access credentials"};
  }
  if (error.reason == "ExpiredToken") return {400, "RequestExpired", error.message};
  const int status = error.code == Code::kPermissionDenied ? 403 : 400;
  if (error.reason == "SignatureDoesNotMatch") return {status, "AuthFailure", error.message};
  if (error.reason == kDryRun) return {412, kDryRun, error.message};
  if (error.reason == cloud::kKeyUnavailable) {
    return {400, "InvalidKMSKey.InvalidState", error.message};
  }
  if (gateway::is_aws_code(error.reason)) return {status, error.reason, error.message};
  switch (error.code) {
    case Code::kPermissionDenied:
    case Code::kUnauthenticated:
      return {status, "AuthFailure", error.message};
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
      return {400, cloud::kNoCapacity, error.message};
    case Code::kBusy:
    case Code::kClosed:
    case Code::kTimeout:
      return {503, "Unavailable", "The server is overloaded or stops; try again."};
    default:
      return {500, "InternalError", "The call could not be carried out."};
  }
}

// The member that each item of these lists must have.
constexpr std::pair<std::string_view, std::string_view> kItemKeys[] = {
    {"BlockDeviceMapping", ".DeviceName"},
    {"Filter", ".Name"},
    {"Filters", ".Name"},
    {"Tag", ".Key"},
    {"TagSpecification", ".ResourceType"}};

// Refuses a field that the readers of lists would not reach: they stop at their limit, and at an
// item without its number or its key.
Status check_list_items(const gateway::Form& parameters, std::string_view field) {
  std::string_view list = take_until(field, '.');
  std::string item(list);
  for (size_t depth = 1; !field.empty() && depth < kEc2DepthMax; ++depth) {
    const std::string_view part = take_until(field, '.');
    item.append(".").append(part);
    const std::optional<uint64_t> number = parse_u64(part);
    if (number > kEc2ListMax) {
      return cloud::error(cloud::kValue, "The list " + std::string(list.substr(0, 64)) +
                                             " has more than 1000 items.");
    }
    for (const auto& [name, key] : kItemKeys) {
      if (name != list) continue;
      if (!number) return missing_parameter(std::string(name).append(".1").append(key));
      if (!parameters.contains(item + std::string(key))) {
        return missing_parameter(item.substr(0, 64).append(key));
      }
    }
    list = part;
  }
  return {};
}

// Terraform sends such settings. An attribute's new value, "NAME.Value", always asks for a change.
bool is_unset_setting(std::string_view field, std::string_view value) {
  if (value.empty()) return field.find('.') == std::string_view::npos;
  return value == "false" && !field.ends_with(".Value");
}

Status check_parameters(const gateway::Form& parameters, const Ec2Operation& operation) {
  for (const auto& [name, value] : parameters) {
    TRY(check_list_items(parameters, name));
    if (is_unset_setting(name, value)) continue;
    const std::string_view part = std::string_view(name).substr(0, name.find('.'));
    if (has_word("Action DryRun Version", part) || has_word(operation.parameters, part)) continue;
    return cloud::error("UnknownParameter", "The parameter " + std::string(part.substr(0, 64)) +
                                                " is not served here.");
  }
  return {};
}

}  // namespace

class Ec2Protocol::Handler final : public AwsApiHandler {
 public:
  Handler(gateway::Request& request, Ec2Protocol& protocol)
      : AwsApiHandler(request, gateway::kEc2Api, "EC2", protocol.deps_), protocol_(protocol) {}

  async::Task<Status> identify() override {
    CO_TRY(co_await read_body(gateway::kFormBytesMax, kEc2CallBytes));
    understood_ = understand();
    co_return Status();
  }

  [[nodiscard]] gateway::ApiError map_error(const Error& error) const override {
    return failure_of(error);
  }

  [[nodiscard]] gateway::Response render(const gateway::ApiError& error,
                                         const http::Headers& /*headers*/) const override {
    codec::XmlWriter xml("Response", "");
    xml.open("Errors").open("Error");
    xml.element("Code", error.code).element("Message", error.message);
    xml.close().close().element("RequestID", request_.id);
    return gateway::text_response(error.status, kEc2Xml, xml.finish());
  }

 private:
  Status understand() {
    // The URL counts too, so that a DryRun in it is not lost.
    Result<gateway::Form> parsed =
        gateway::parse_forms(request_.head.query, body_, kEc2ParametersMax);
    if (!parsed.ok()) return cloud::error("MalformedQueryString", parsed.error().message);
    form_ = gateway::renumbered(*parsed);
    const auto action = form_.find("Action");
    if (action == form_.end()) return cloud::error("MissingAction", "The request names no Action.");
    const std::span<const Ec2Operation> all = ec2_operations();
    const auto found =
        std::ranges::find(all, std::string_view(action->second), &Ec2Operation::name);
    if (found == all.end()) {
      return cloud::error(kNoAction, "The action " + action->second.substr(0, 64) +
                                         " is not valid for this web service.");
    }
    operation_ = &*found;
    row_ = operation_;
    if (found->run == nullptr) {
      return cloud::error(cloud::kUnsupported,
                          "This server does not serve " + std::string(row_->name) + ".");
    }
    return check_parameters(form_, *found);
  }

  Result<gateway::Response> work() override {
    TRY(understood_);
    codec::XmlWriter xml(std::string(row_->name) + "Response", kEc2Namespace);
    xml.element("requestId", request_.id);
    Ec2Call call{form_,
                 request_.caller,
                 connection_,
                 protocol_.volumes_,
                 protocol_.snapshots_,
                 protocol_.images_,
                 protocol_.tasks_,
                 protocol_.launches_,
                 xml,
                 request_.summary,
                 protocol_.deps_.strict};
    TRY(check_ec2_access(call, *operation_));
    TRY_ASSIGN(const bool dry, call.flag("DryRun"));
    if (dry) return cloud::error(kDryRun, "Request would have succeeded, but DryRun flag is set.");
    // Lists show only the region's resources anyway.
    if (operation_->kind != gateway::OperationKind::kList) TRY(check_region(call));
    TRY(operation_->run(call));
    // Terraform sends settings that were not made as empty values.
    std::erase_if(form_, [](const auto& field) { return field.second.empty(); });
    gateway::note_ignored_form(request_.summary, form_);
    return gateway::text_response(200, kEc2Xml, xml.finish());
  }

  Ec2Protocol& protocol_;
  gateway::Form form_;
  const Ec2Operation* operation_ = nullptr;
  Status understood_;
};

std::unique_ptr<gateway::Handler> Ec2Protocol::begin(gateway::Request& request) {
  return std::make_unique<Handler>(request, *this);
}

}  // namespace strata::cloud
