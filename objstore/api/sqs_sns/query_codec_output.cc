// Renders SQS and SNS results as XML, and errors as XML or JSON.
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/codec/xml.h"
#include "common/gateway/aws_query.h"
#include "objstore/api/sqs_sns/deps.h"
#include "objstore/api/sqs_sns/query_codec.h"

namespace strata::queues {
namespace {

// Errors of SQS that its two protocols call differently: JSON's name, then the query protocol's.
constexpr std::pair<std::string_view, std::string_view> kSqsErrorNames[] = {
    {"QueueDoesNotExist", "AWS.SimpleQueueService.NonExistentQueue"},
    {"KmsNotFound", encryption::kKeyNotFound},
    {"InvalidParameterValueException", "InvalidParameterValue"},
    {"MissingRequiredParameterException", "MissingParameter"},
    {"QueueNameExists", "QueueAlreadyExists"},
    {"BatchEntryIdsNotDistinct", "AWS.SimpleQueueService.BatchEntryIdsNotDistinct"},
    {"BatchRequestTooLong", "AWS.SimpleQueueService.BatchRequestTooLong"},
    {"EmptyBatchRequest", "AWS.SimpleQueueService.EmptyBatchRequest"},
    {"InvalidBatchEntryId", "AWS.SimpleQueueService.InvalidBatchEntryId"},
    {"PurgeQueueInProgress", kPurgeInProgress},
    {"QueueDeletedRecently", "AWS.SimpleQueueService.QueueDeletedRecently"},
    {"TooManyEntriesInBatchRequest", "AWS.SimpleQueueService.TooManyEntriesInBatchRequest"},
    {"UnsupportedOperation", "AWS.SimpleQueueService.UnsupportedOperation"},
};

std::string_view xml_namespace(bool sqs) {
  return sqs ? "http://queue.amazonaws.com/doc/2012-11-05/"
             : "http://sns.amazonaws.com/doc/2010-03-31/";
}

class ResultWriter {
 public:
  ResultWriter(codec::XmlWriter& xml, bool sqs, std::string_view operation)
      : xml_(xml), sqs_(sqs), operation_(operation) {}

  void members(const Json& structure) {
    for (const auto& item : structure.items()) {
      const std::string& name = item.key();
      if (item.value().is_array()) {
        list(name, item.value());
      } else if (item.value().is_object()) {
        map(name, item.value());
      } else {
        element(name, item.value());
      }
    }
  }

 private:
  void element(std::string_view name, const Json& value) {
    xml_.open(name);
    if (value.is_object()) {
      members(value);
    } else {
      xml_.text(value.is_string() ? value.get<std::string>() : value.dump());
    }
    xml_.close();
  }

  // SQS repeats an element where SNS wraps members.
  [[nodiscard]] std::string item_name(const std::string& plural) const {
    if (plural == "Successful" || plural == "Results")
      return std::string(operation_) + "ResultEntry";
    if (plural == "Failed") return "BatchResultErrorEntry";
    return plural == "queueUrls" ? "QueueUrl" : plural.substr(0, plural.size() - 1);
  }

  void list(const std::string& name, const Json& values) {
    if (!sqs_) xml_.open(name);
    for (const Json& one : values) element(sqs_ ? item_name(name) : "member", one);
    if (!sqs_) xml_.close();
  }

  void map(const std::string& name, const Json& values) {
    const std::string_view key = name == "Tags" ? "Key" : "Name";
    if (!sqs_) xml_.open(name);
    for (const auto& item : values.items()) {
      xml_.open(sqs_ ? item_name(name) : "entry").element(sqs_ ? key : "key", item.key());
      element(sqs_ ? "Value" : "value", item.value());
      xml_.close();
    }
    if (!sqs_) xml_.close();
  }

  codec::XmlWriter& xml_;
  const bool sqs_;
  const std::string_view operation_;
};

// A result with each of its maps as a list of pairs.
Json with_pairs(Json structure) {
  if (!structure.is_object()) return structure;
  for (const auto& member : structure.items()) {
    Json& value = member.value();
    if (value.is_array()) {
      for (Json& one : value) one = with_pairs(std::move(one));
    } else if (value.is_object()) {
      Json pairs = Json::array();
      for (const auto& item : value.items()) {
        pairs.push_back(
            {{member.key() == "Tags" ? "Key" : "Name", item.key()}, {"Value", item.value()}});
      }
      value = std::move(pairs);
    }
  }
  return structure;
}

void rename_member(Json& structure, const char* from, const char* to) {
  structure[to] = std::move(structure[from]);
  structure.erase(from);
}

gateway::ApiError map_client_error(bool sqs, const Error& error) {
  std::string_view code = gateway::is_aws_code(error.reason) ? error.reason : kBadParameter;
  if (!sqs && code == kBadParameter) code = "InvalidParameter";
  for (const auto& names : kSqsErrorNames) {
    if (sqs && names.first == code) code = names.second;
  }
  return {!sqs && error.code == Code::kNotFound ? 404 : 400, code, error.message};
}

}  // namespace

std::string render_xml(bool sqs, std::string_view operation, const Json& result,
                       std::string_view request_id) {
  gateway::QueryResponse xml(operation, xml_namespace(sqs), !result.is_null());
  ResultWriter(xml, sqs, operation).members(result);
  std::string text = xml.finish(request_id);
  if (sqs && result.is_object() && result.empty()) {
    const std::string end_tag = "></" + std::string(operation) + "Result>";
    text.replace(text.find(end_tag), end_tag.size(), "/>");
  }
  return text;
}

gateway::Response render_query_as_json(std::string_view operation, const Json& result,
                                       std::string_view request_id) {
  const std::string name(operation);
  Json members = with_pairs(result);
  if (name == "ReceiveMessage") rename_member(members, "Messages", "messages");
  if (name == "ListQueues") rename_member(members, "QueueUrls", "queueUrls");
  Json body;
  Json& response = body[name + "Response"];
  if (!members.is_null()) response[name + "Result"] = std::move(members);
  response["ResponseMetadata"]["RequestId"] = request_id;
  return gateway::text_response(200, "application/json", codec::dump_json(body));
}

gateway::Response render_query_error_as_json(const gateway::ApiError& error,
                                             std::string_view request_id) {
  const Json body{
      {"Error",
       {{"Code", error.code}, {"Message", error.message}, {"Type", gateway::side_at_fault(error)}}},
      {"RequestId", request_id}};
  return gateway::text_response(error.status, "application/json", codec::dump_json(body));
}

gateway::ApiError to_api_error(bool sqs, const Error& error) {
  if (error.reason == kUnknownOperation) return {404, kUnknownOperation, error.message};
  if (error.reason == kQueueFull) return {403, sqs ? "OverLimit" : "Throttled", error.message};
  if (error.reason == encryption::kKeyNotFound) {
    return {400, sqs ? error.reason : "KMSNotFound", error.message};
  }
  if (error.reason == kPurgeInProgress) return {403, error.reason, error.message};
  if (error.reason == kNoSuchResource) return {404, error.reason, error.message};
  switch (error.code) {
    case Code::kUnauthenticated:
    case Code::kPermissionDenied:
      if (error.reason == "InvalidAccessKeyId") return {403, "InvalidClientTokenId", error.message};
      if (gateway::is_aws_code(error.reason)) return {403, error.reason, error.message};
      if (error.code == Code::kUnauthenticated)
        return {403, "SignatureDoesNotMatch", error.message};
      return {403, sqs ? "AccessDenied" : "AuthorizationError", error.message};
    case Code::kBusy:
    case Code::kTimeout:
    case Code::kClosed:
      return {503, "ServiceUnavailable", error.message};
    case Code::kNoSpace:
      return {507, "InsufficientStorage", "The server's storage is full."};
    case Code::kIo:
    case Code::kCorrupt:
    case Code::kInternal:
      return {500, "InternalError", "The request could not be carried out."};
    default:
      return map_client_error(sqs, error);
  }
}

gateway::Response render_error(bool sqs, bool as_json, const gateway::ApiError& error,
                               std::string_view request_id) {
  if (!as_json) {
    return gateway::text_response(error.status, "text/xml",
                                  gateway::query_error(xml_namespace(sqs), error, request_id));
  }
  std::string type(error.code);
  for (const auto& names : kSqsErrorNames) {
    if (names.second == error.code) type = names.first;
  }
  const Json body{{"__type", "com.amazonaws.sqs#" + type}, {"message", error.message}};
  gateway::Response response =
      gateway::text_response(error.status, kJsonType, codec::dump_json(body));
  response.head.headers.add("x-amzn-query-error",
                            std::string(error.code) + ";" + gateway::side_at_fault(error));
  return response;
}

}  // namespace strata::queues
