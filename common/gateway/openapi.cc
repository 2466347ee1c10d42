// Makes the OpenAPI document from the router's entries.
#include "common/gateway/openapi.h"

#include <nlohmann/json.hpp>

#include "common/base/codec/json_reader.h"
#include "common/base/parse.h"

namespace strata::gateway {
namespace {

using nlohmann::json;

constexpr Route<Empty, json> kGetOpenApi{
    {"getOpenApi", "GET", "/v1/openapi.json", "Get this document", Channel::kNetwork}};

// OpenAPI has no scheme for SigV4: this is the form that Amazon API Gateway uses.
constexpr std::string_view kDocumentFrame = R"({
  "openapi": "3.1.0",
  "info": {"title": "Strata control API", "version": "1",
    "description": "In a request, null is the same as no member. Responses may gain members."},
  "components": {
    "securitySchemes": {"sigv4": {
      "type": "apiKey", "in": "header", "name": "Authorization",
      "x-amazon-apigateway-authtype": "awsSigv4",
      "description": "SigV4 for the service s3, by the owner. Optional locally with --testing."}},
    "responses": {"Failure": {
      "description": "The call failed",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Failure"}}}}},
    "schemas": {"Failure": {
      "type": "object", "required": ["error"],
      "properties": {"error": {
        "type": "object", "required": ["code", "message"],
        "properties": {"code": {"type": "string"}, "message": {"type": "string"}}}}}}}})";

// The members that the path names become parameters, and the others the body.
void describe_request(const Router::Entry& entry, json& operation) {
  json body;
  entry.request->describe({body});
  auto required = body.value("required", std::vector<std::string>());
  // A pattern matches itself, which gives its parameters.
  for (const auto& parameter : match_path(entry.info, entry.info.path).value_or(PathParameters())) {
    const std::string& name = parameter.first;
    operation["parameters"].push_back(
        {{"name", name}, {"in", "path"}, {"required", true}, {"schema", body["properties"][name]}});
    body["properties"].erase(name);
    std::erase(required, name);
  }
  body.erase("required");
  if (!required.empty()) body["required"] = required;
  if (body.contains("properties")) {
    if (body["properties"].empty()) return;
    if (entry.info.unknown == codec::UnknownMembers::kRefuse) body["additionalProperties"] = false;
  }
  operation["requestBody"]["required"] = entry.info.needs_body || !required.empty();
  operation["requestBody"]["content"]["application/json"]["schema"] = std::move(body);
}

json describe_operation(const Router::Entry& entry, json& schemas) {
  json operation = {{"operationId", entry.info.name}, {"summary", entry.info.summary}};
  describe_request(entry, operation);
  json& success = operation["responses"][std::to_string(entry.info.status)];
  success["description"] = "The call succeeded";
  const bool is_text = entry.response == &codec::kJsonType<std::string>;
  entry.response->describe(
      {success["content"][is_text ? "*/*" : "application/json"]["schema"], &schemas});
  operation["responses"]["default"]["$ref"] = "#/components/responses/Failure";
  return operation;
}

}  // namespace

void add_openapi_route(Router& router) {
  router.add(kGetOpenApi, [&router](Empty /*request*/, Channel channel) -> Result<json> {
    TRY_ASSIGN(json document, codec::parse_json(kDocumentFrame, codec::kOwnJson));
    if (channel == Channel::kConsole) document["servers"][0]["url"] = "/console/control";
    if (channel == Channel::kNetwork) {
      document["servers"][0]["url"] = "http://127.0.0.1:9000/_strata";
      document["security"][0]["sigv4"] = json::array();
      document["security"][1] = json::object();
    }
    for (const Router::Entry& entry : router.entries()) {
      if (entry.info.channel < channel) continue;
      document["paths"][std::string(entry.info.path)][ascii_lower(entry.info.method)] =
          describe_operation(entry, document["components"]["schemas"]);
    }
    return document;
  });
}

}  // namespace strata::gateway
