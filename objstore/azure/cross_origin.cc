#include "objstore/azure/cross_origin.h"

#include <utility>

#include "objstore/azure/container/service_document.h"
#include "objstore/azure/request/errors.h"

namespace strata::azure {

namespace {

std::string join(const std::vector<std::string>& items) {
  std::string out;
  for (const std::string& item : items) out += (out.empty() ? "" : ",") + item;
  return out;
}

}  // namespace

front::AnswerTask answer_preflight(object::ObjectStore& store, const http::RequestHead& head) {
  settings::CorsRequest request;
  request.origin = head.fields.get("origin");
  request.method = head.fields.get("access-control-request-method");
  if (request.origin.empty() || request.method.empty()) co_return missing_header("Origin");
  request.headers = settings::split_header_names(head.fields.get("access-control-request-headers"));
  CO_TRY_ASSIGN(const ServiceDocument document, co_await read_service_document(store));
  const settings::CorsRule* const rule = settings::find_cors_rule(document.cors, request);
  if (rule == nullptr) {
    co_return refuse("CorsPreflightFailure",
                     "CORS not enabled or no matching rule found for this request.");
  }
  Answer answer = empty_answer(200);
  http::Fields& fields = answer.head.fields;
  fields.add("access-control-allow-origin",
             std::string(settings::allowed_origin(*rule, request.origin)));
  fields.add("access-control-allow-methods", std::string(request.method));
  fields.add("access-control-allow-headers", join(request.headers));
  fields.add("access-control-max-age", std::to_string(rule->max_age_seconds.value_or(0)));
  fields.add("access-control-allow-credentials", "true");
  co_return std::move(answer);
}

async::Task<void> add_cross_origin_fields(object::ObjectStore& store, const http::RequestHead& head,
                                          http::Fields& fields) {
  const std::string* const origin = head.fields.find("origin");
  if (origin == nullptr || head.method == "OPTIONS") co_return;
  const Result<ServiceDocument> document = co_await read_service_document(store);
  if (!document.ok()) co_return;
  const settings::CorsRule* const rule =
      settings::find_cors_rule(document->cors, {*origin, head.method, {}});
  if (rule == nullptr) {
    fields.add("vary", "Origin");
    co_return;
  }
  fields.add("access-control-allow-origin", std::string(settings::allowed_origin(*rule, *origin)));
  fields.add("access-control-expose-headers", join(rule->expose_headers));
  fields.add("access-control-allow-credentials", "true");
}

}  // namespace strata::azure
