#include "objstore/azure/azure_handler.h"

#include <utility>

#include "common/base/log.h"
#include "common/codec/http_date.h"
#include "objstore/azure/batch.h"
#include "objstore/azure/call/permission.h"
#include "objstore/azure/cloud_metadata.h"
#include "objstore/azure/cross_origin.h"
#include "objstore/azure/request/errors.h"
#include "objstore/azure/route.h"

namespace strata::azure {

namespace {

bool is_our_fault(Code error_code) {
  return error_code == Code::kIo || error_code == Code::kCorrupt || error_code == Code::kInternal;
}

// Fields that every answer has.
void add_common_fields(const http::RequestHead& head, std::string_view request_id,
                       http::Fields& fields) {
  fields.add("x-ms-request-id", std::string(request_id));
  const std::string* const version = head.fields.find("x-ms-version");
  fields.add("x-ms-version", version == nullptr ? "2021-12-02" : *version);
  if (const std::string* client = head.fields.find("x-ms-client-request-id")) {
    fields.add("x-ms-client-request-id", *client);
  }
}

// Of another region's copy nothing can be changed.
Status check_secondary(const http::RequestHead& head, const Target& target) {
  if (!target.secondary || head.method == "GET" || head.method == "HEAD") return {};
  return refuse("WriteOperationNotAllowed", "Writes go to the primary location of the account.");
}

}  // namespace

AzureHandler::AzureHandler(object::ObjectStore& store, const iam::Directory& directory,
                           Config config, const io::Clock& clock, RandomSource& random)
    : service_{.store = store,
               .composed = object::ComposedObjects(store),
               .directory = directory,
               .clock = clock,
               .random = random,
               .authenticator = Authenticator(directory, clock, std::move(config.clients)),
               .region = std::move(config.region),
               .keys = config.keys,
               .memory = config.memory,
               .rules = rules::BucketRulesCache(directory.owner_account())} {}

async::Task<void> AzureHandler::handle(http::Exchange& exchange) {
  const http::RequestHead& head = exchange.request();
  std::string_view operation = "unknown";
  Answer reply =
      co_await answer(head, exchange.peer(), exchange.body(), exchange.request_id(), operation);
  exchange.set_operation(operation);
  const Status sent = co_await front::send(exchange, reply);
  if (sent.ok() || exchange.responded()) co_return;
  // The stream failed before its first byte left: there is still time for an error.
  Answer failure = error_answer(sent.error(), exchange.request_id());
  add_common_fields(head, exchange.request_id(), failure.head.fields);
  const Status told = co_await exchange.respond(std::move(failure.head), std::move(failure.body));
  if (!told.ok()) log::debug("azure.unanswered", {{"error", told.error().to_string()}});
}

async::Task<Answer> AzureHandler::answer(const http::RequestHead& head, std::string_view peer,
                                         async::ByteSource& body, std::string_view request_id,
                                         std::string_view& operation) {
  Result<Answer> done = co_await try_answer(head, peer, body, operation);
  if (done.ok() && !done->error) {
    add_common_fields(head, request_id, done->head.fields);
    co_await add_cross_origin_fields(service_.store, head, done->head.fields);
    co_return std::move(*done);
  }
  const Error why = done.ok() ? *done->error : done.error();
  if (is_our_fault(why.code)) log::error("azure.request_failed", {{"error", why.to_string()}});
  const bool data_lake = operation.starts_with("Path") || operation.starts_with("Filesystem");
  Answer refused = error_answer(why, request_id, data_lake);
  if (done.ok()) {
    for (const auto& [name, value] : done->head.fields.all()) refused.head.fields.add(name, value);
  }
  add_common_fields(head, request_id, refused.head.fields);
  co_await add_cross_origin_fields(service_.store, head, refused.head.fields);
  co_return std::move(refused);
}

Answer AzureHandler::error_answer(const Error& error, std::string_view request_id,
                                  bool data_lake) const {
  const WireError wire = data_lake ? to_data_lake(to_wire(error)) : to_wire(error);
  Answer answer = empty_answer(wire.status);
  http::Fields& fields = answer.head.fields;
  fields.add("x-ms-error-code", std::string(wire.code));
  if (wire.status == 304) return answer;
  if (wire.status == 401) {
    fields.add("www-authenticate",
               "Bearer authorization_uri=https://login.microsoftonline.com/common/oauth2/authorize "
               "resource_id=https://storage.azure.com");
  }
  const std::string time = codec::format_iso8601(service_.clock.wall_now());
  fields.add("content-type", data_lake ? "application/json" : "application/xml");
  answer.body = data_lake ? json_error(wire, request_id, time) : xml_error(wire, request_id, time);
  return answer;
}

AnswerTask AzureHandler::try_answer(const http::RequestHead& head, std::string_view peer,
                                    async::ByteSource& body, std::string_view& operation) {
  static const rules::ParsedSettings kNoSettings;
  if (asks_for_cloud_metadata(head)) {
    operation = "Get Cloud Metadata";
    co_return cloud_metadata(head);
  }
  CO_TRY_ASSIGN(Target target, parse_target(head.fields.get("host"), head.path));
  CO_TRY_ASSIGN(const front::Parameters query, front::Parameters::parse(head.query));
  if (head.method == "OPTIONS") {
    operation = "Preflight Blob Request";
    Result<Answer> preflight = co_await answer_preflight(service_.store, head);
    co_return std::move(preflight);
  }
  if (query.get("comp") == "batch") {
    operation = "Blob Batch";
    Result<Answer> batch = co_await answer_batch(*this, head, peer, body, service_.memory);
    co_return std::move(batch);
  }
  CO_TRY_ASSIGN(const OperationInfo* const row, route(head, query, target));
  operation = row->name;
  CO_TRY(check_secondary(head, target));
  CO_TRY_ASSIGN(const Identity identity,
                service_.authenticator.identify(head, peer, target, query));
  FoundContainer found;
  std::shared_ptr<const rules::ParsedSettings> settings;
  if (!target.container.empty() && row->trait != Trait::kMakesContainer &&
      row->trait != Trait::kAnyLevel) {
    CO_TRY_ASSIGN(found, co_await find_container(service_, target.container));
    settings = service_.settings.of(found.info);
  }
  const Call call{service_,
                  *row,
                  head,
                  peer,
                  target,
                  query,
                  identity,
                  body,
                  found.info,
                  found.rules,
                  settings ? *settings : kNoSettings};
  CO_TRY(co_await admit(call));
  if (row->handler == nullptr) co_return not_supported(row->name);
  Result<Answer> done = co_await row->handler(call);
  co_return std::move(done);
}

std::string AzureHandler::refusal(int status, std::string_view why, std::string_view request_id,
                                  http::Fields& fields) {
  fields.set("content-type", "application/xml");
  const std::string_view name = status == 503 ? "ServerBusy" : code::kInvalidInput;
  fields.set("x-ms-error-code", std::string(name));
  return xml_error({status, name, std::string(why)}, request_id,
                   codec::format_iso8601(service_.clock.wall_now()));
}

}  // namespace strata::azure
