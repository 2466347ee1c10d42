// The marks of each cloud's clients, and the shortest error document that they parse.
#include "strata/serve/client_kind.h"

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/codec/xml.h"
#include "common/base/strings.h"
#include "objstore/api/s3/s3_protocol.h"

namespace strata::app {
namespace {

bool begins_with_any(std::string_view text, std::initializer_list<std::string_view> beginnings) {
  return std::ranges::any_of(beginnings, [text](auto one) { return text.starts_with(one); });
}

// root: the document's element. inner: those between it and the code.
gateway::Response xml_error_response(const gateway::ApiError& error, const char* root,
                                     std::initializer_list<const char*> inner) {
  codec::XmlWriter xml(root, "");
  for (const char* name : inner) xml.open(name);
  xml.element("Code", error.code).element("Message", error.message);
  for (size_t left = inner.size(); left > 0; --left) xml.close();
  return gateway::text_response(error.status, "application/xml", xml.finish());
}

gateway::Response aws_error_response(const http::RequestHead& head,
                                     const gateway::ApiError& error) {
  const std::string_view service = s3::named_service(head);
  if (service.empty() || service == "s3") return xml_error_response(error, "Error", {});
  if (service == "ec2") return xml_error_response(error, "Response", {"Errors", "Error"});
  if (head.headers.get("content-type").starts_with("application/x-www-form-urlencoded")) {
    return xml_error_response(error, "ErrorResponse", {"Error"});
  }
  gateway::Response response = gateway::text_response(
      error.status, "application/json",
      codec::dump_json({{"__type", error.code}, {"message", error.message}}));
  response.head.headers.add("x-amzn-errortype", std::string(error.code));
  return response;
}

gateway::Response google_error_response(const gateway::ApiError& error) {
  nlohmann::json inner = {{"code", error.status}, {"message", error.message}};
  inner["errors"].push_back(
      {{"domain", "global"}, {"reason", error.code}, {"message", error.message}});
  return gateway::text_response(error.status, "application/json",
                                codec::dump_json({{"error", std::move(inner)}}));
}

}  // namespace

ClientKind client_kind_of(const http::RequestHead& head) {
  const std::string_view authorization = head.headers.get("authorization");
  if (begins_with_any(authorization, {"AWS4-", "AWS "}) ||
      head.query.find("X-Amz-Credential=") != std::string::npos ||
      head.query.find("AWSAccessKeyId=") != std::string::npos) {
    return ClientKind::kAws;
  }
  if (authorization.starts_with("SharedKey")) return ClientKind::kAzure;
  if (begins_with_any(head.path,
                      {"/compute/v1/projects/", "/compute/beta/projects/", "/batch/compute/"})) {
    return ClientKind::kGce;
  }
  if (is_one_of(head.path, {"/storage/v1/b", "/batch/storage/v1"}) ||
      begins_with_any(head.path, {"/storage/v1/b/", "/storage/v1/projects/",
                                  "/upload/storage/v1/b/", "/download/storage/v1/b/"})) {
    return ClientKind::kGcs;
  }
  // The weakest mark: a program that uses several clouds may send it to all.
  if (head.headers.find("x-ms-version") != nullptr) return ClientKind::kAzure;
  const bool navigates = head.method == "GET" &&
                         head.headers.get("accept").starts_with("text/html") &&
                         head.headers.get("user-agent").starts_with("Mozilla/");
  return navigates ? ClientKind::kBrowser : ClientKind::kUnknown;
}

std::string_view listener_of(ClientKind kind) noexcept {
  // In the order of ClientKind.
  constexpr std::string_view kListenerNames[] = {"", "", "s3", "gcs", "gce", "azure"};
  return kListenerNames[static_cast<size_t>(kind)];
}

std::string_view bad_request_code(ClientKind kind) noexcept {
  if (kind == ClientKind::kAzure) return "InvalidUri";
  return kind == ClientKind::kAws ? "InvalidRequest" : "invalid";
}

gateway::Response render_for_client(ClientKind kind, const http::RequestHead& head,
                                    const gateway::ApiError& error) {
  if (kind == ClientKind::kAws) return aws_error_response(head, error);
  if (kind != ClientKind::kAzure) return google_error_response(error);
  gateway::Response response = xml_error_response(error, "Error", {});
  response.head.headers.add("x-ms-error-code", std::string(error.code));
  return response;
}

}  // namespace strata::app
