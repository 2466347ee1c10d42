#include "objstore/gcs/gcs_handler.h"

#include <utility>

#include "common/base/log.h"
#include "common/base/parse.h"
#include "common/front/parameters.h"
#include "common/front/selection.h"
#include "objstore/gcs/batch.h"
#include "objstore/gcs/call/gunzip_body.h"
#include "objstore/gcs/call/operations.h"
#include "objstore/gcs/call/permission.h"
#include "objstore/gcs/call/preconditions.h"
#include "objstore/gcs/cors_answer.h"
#include "objstore/gcs/request/errors.h"
#include "objstore/gcs/request/signed_body.h"
#include "objstore/gcs/route.h"

namespace strata::gcs {

namespace {

constexpr std::string_view kJsonType = "application/json; charset=UTF-8";

bool is_our_fault(Code error_code) {
  return error_code == Code::kIo || error_code == Code::kCorrupt || error_code == Code::kInternal;
}

Answer error_answer(const Error& error, Surface surface) {
  const WireError wire = to_wire(error);
  if (wire.status == 304) return empty_answer(304);
  Answer answer = empty_answer(wire.status);
  const bool xml = surface == Surface::kXml;
  answer.head.fields.add("content-type",
                         xml ? "application/xml; charset=UTF-8" : std::string(kJsonType));
  answer.body = xml ? xml_error(wire) : json_error(wire);
  if (wire.status == 503 || wire.status == 429) answer.head.fields.add("retry-after", "1");
  if (wire.status == 401) {
    answer.head.fields.add("www-authenticate", "Bearer realm=\"https://accounts.google.com/\"");
  }
  return answer;
}

// Libraries that cannot send every method name the one they mean.
std::string method_of(const http::RequestHead& head) {
  const std::string* const meant = head.fields.find("x-http-method-override");
  return head.method == "POST" && meant != nullptr ? *meant : head.method;
}

// Nobody knows how long the body is once it is unpacked.
http::RequestHead head_of_unpacked(const http::RequestHead& head) {
  http::RequestHead plain = head;
  plain.content_length.reset();
  plain.chunked = true;
  return plain;
}

// Other operations ignore the parameter, and must not be judged by it.
Result<std::optional<uint64_t>> generation_acted_on(const OperationInfo& row,
                                                    const front::Parameters& query) {
  for (const auto handler : {get_object, download_object, delete_object, restore_object,
                             object_access_controls, xml_get_object, xml_delete_object}) {
    if (row.handler == handler) return generation_of(query);
  }
  return std::optional<uint64_t>();
}

}  // namespace

GcsHandler::GcsHandler(object::ObjectStore& store, iam::Directory& directory, Config config,
                       const io::Clock& clock)
    : authenticator_(directory, clock, std::move(config.clients)),
      service_{.store = store,
               .directory = directory,
               .clock = clock,
               .region = std::move(config.region),
               .keys = config.keys,
               .memory = config.memory,
               .secrets = config.secrets,
               .signers = &authenticator_,
               .rules = rules::BucketRulesCache(directory.owner_account()),
               .sessions = UploadSessions(std::move(config.session_secret))} {}

async::Task<void> GcsHandler::handle(http::Exchange& exchange) {
  std::string_view operation = "unknown";
  const http::RequestHead& head = exchange.request();
  Answer reply;
  if (head.method == "OPTIONS") {
    operation = "preflight";
    reply = empty_answer(200);
  } else {
    reply = co_await answer(head, exchange.peer(), exchange.body(), operation);
  }
  co_await add_cors_fields(service_, head, reply.head.fields);
  exchange.set_operation(operation);
  reply.head.fields.add("x-guploader-uploadid", exchange.request_id());
  const Status sent = co_await front::send(exchange, reply);
  if (sent.ok() || exchange.responded()) co_return;
  // The stream failed before its first byte left: there is still time for an error.
  Answer failure = error_answer(sent.error(), Surface::kJson);
  const Status told = co_await exchange.respond(std::move(failure.head), std::move(failure.body));
  if (!told.ok()) log::debug("gcs.unanswered", {{"error", told.error().to_string()}});
}

async::Task<Answer> GcsHandler::answer(const http::RequestHead& head, std::string_view peer,
                                       async::ByteSource& body, std::string_view& operation) {
  const Result<Target> target = parse_target(head.path);
  const Surface surface = target.ok() ? target->surface : Surface::kJson;
  Result<Answer> done = co_await try_answer(head, peer, body, operation);
  if (done.ok() && !done->error) co_return std::move(*done);
  const Error why = done.ok() ? *done->error : done.error();
  if (is_our_fault(why.code)) log::error("gcs.request_failed", {{"error", why.to_string()}});
  Answer refused = error_answer(why, surface);
  if (done.ok()) {
    for (const auto& [name, value] : done->head.fields.all()) refused.head.fields.add(name, value);
  }
  co_return std::move(refused);
}

AnswerTask GcsHandler::try_answer(const http::RequestHead& head, std::string_view peer,
                                  async::ByteSource& body, std::string_view& operation) {
  static const rules::ParsedSettings kNoSettings;
  CO_TRY_ASSIGN(Target target, parse_target(head.path));
  CO_TRY_ASSIGN(const front::Parameters query, front::Parameters::parse(head.query, "permissions"));
  if (target.surface == Surface::kBatch) {
    operation = "batch";
    Result<Answer> batch = co_await answer_batch(*this, head, peer, body, service_.memory);
    co_return std::move(batch);
  }
  CO_TRY_ASSIGN(Route found, route(method_of(head), std::move(target), query));
  const OperationInfo& row = *found.operation;
  operation = row.name;
  Identity identity;
  if (row.trait != Trait::kBySession) {
    CO_TRY_ASSIGN(identity, authenticator_.identify(head, peer));
  }
  // Uploads name their object in the query.
  if (row.surface == Surface::kUpload) found.names[1] = query.get("name");
  FoundBucket bucket;
  std::shared_ptr<const rules::ParsedSettings> settings;
  if (!found.names[0].empty() && row.trait != Trait::kMakesBucket &&
      !row.pattern.starts_with("projects")) {
    CO_TRY_ASSIGN(bucket, co_await find_bucket(service_, found.names[0]));
    settings = service_.settings.of(bucket.info);
  }
  SignedBody signed_body(body, identity.body_sha256);
  async::ByteSource& verified = identity.body_sha256 ? signed_body : body;
  // Java's library packs what it sends. In the XML API the field is the object's.
  const bool packed =
      row.surface != Surface::kXml && ascii_iequals(head.fields.get("content-encoding"), "gzip");
  GunzipBody unpacked_body(verified);
  const http::RequestHead unpacked_head = packed ? head_of_unpacked(head) : http::RequestHead();
  async::ByteSource& plain = packed ? unpacked_body : verified;
  const Call call{service_,
                  row,
                  packed ? unpacked_head : head,
                  peer,
                  query,
                  identity.caller,
                  plain,
                  found.names[0],
                  found.names[1],
                  found.names[2],
                  found.names[3],
                  bucket.info,
                  bucket.rules,
                  settings ? *settings : kNoSettings};
  if (row.trait == Trait::kNone) {
    CO_TRY_ASSIGN(const std::optional<uint64_t> generation, generation_acted_on(row, query));
    CO_TRY(co_await require(call, row.action, call.object_name, generation));
  }
  if (row.handler == nullptr) co_return not_implemented(row.name);
  CO_TRY_ASSIGN(Answer done, co_await row.handler(call));
  const std::string* const fields = query.find("fields");
  if (fields != nullptr && !fields->empty() && !done.body.empty() &&
      done.head.fields.get("content-type") == kJsonType) {
    CO_TRY_ASSIGN(done.body, front::select_fields(done.body, *fields));
  }
  co_return std::move(done);
}

std::string GcsHandler::refusal(int status, std::string_view why, std::string_view /*request_id*/,
                                http::Fields& fields) {
  fields.set("content-type", std::string(kJsonType));
  if (status == 503) fields.set("retry-after", "1");
  return json_error({status, status == 503 ? "backendError" : code::kInvalid, "InvalidArgument",
                     std::string(why)});
}

}  // namespace strata::gcs
