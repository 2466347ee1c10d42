// Objects of the XML API.
#include <array>
#include <utility>

#include "common/codec/http_date.h"
#include "common/codec/text.h"
#include "common/codec/xml.h"
#include "common/front/parameters.h"
#include "objstore/gcs/call/customer_key.h"
#include "objstore/gcs/call/operations.h"
#include "objstore/gcs/call/permission.h"
#include "objstore/gcs/call/preconditions.h"
#include "objstore/gcs/object/named_version.h"
#include "objstore/gcs/object/unpacked.h"
#include "objstore/gcs/request/errors.h"
#include "objstore/gcs/xml/xml_fields.h"
#include "objstore/object/ranges.h"

namespace strata::gcs {

namespace {

// What a signed URL wants said instead of what is kept.
Status apply_overrides(const Call& call, http::Fields& fields) {
  struct Override {
    std::string_view parameter;
    std::string_view field;
  };
  constexpr std::array<Override, 2> kOverrides = {
      {{"response-content-type", "content-type"},
       {"response-content-disposition", "content-disposition"}}};
  for (const Override& row : kOverrides) {
    const std::string* const value = call.query.find(row.parameter);
    if (value == nullptr) continue;
    if (call.caller.is_anonymous()) {
      return invalid("Only a signed request may change the headers of the answer.");
    }
    for (const char c : *value) {
      if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) {
        return invalid("The parameter " + std::string(row.parameter) + " is no header's value.");
      }
    }
    fields.set(row.field, *value);
  }
  return {};
}

// "/bucket/object", encoded, of x-goog-copy-source.
struct SourceName {
  std::string bucket;
  std::string object;
};
Result<SourceName> parse_source(std::string_view field) {
  const std::optional<std::string> text = codec::uri_decode(field);
  std::string_view rest = text ? std::string_view(*text) : std::string_view();
  if (rest.starts_with('/')) rest.remove_prefix(1);
  const size_t slash = rest.find('/');
  if (slash == std::string_view::npos || slash == 0 || slash + 1 == rest.size()) {
    return invalid("x-goog-copy-source names no object.");
  }
  return SourceName{std::string(rest.substr(0, slash)), std::string(rest.substr(slash + 1))};
}

AnswerTask copy_here(const Call& call, NewObject target, std::string_view source_field) {
  CO_TRY_ASSIGN(const SourceName source, parse_source(source_field));
  CO_TRY_ASSIGN(const FoundBucket from, co_await find_bucket(call.service, source.bucket));
  CO_TRY(co_await require(asker_of(call), from.rules, "s3:GetObject", source.object));
  object::CopyRequest copy;
  copy.source_bucket = source.bucket;
  copy.source_key = source.object;
  copy.source_conditions.if_generation =
      front::parse_long(call.head.fields.get("x-goog-copy-source-generation"));
  copy.bucket = call.bucket_name;
  copy.key = call.object_name;
  copy.conditions = std::move(target.conditions);
  copy.extras = std::move(target.extras);
  copy.checksum_algorithm = digest::ChecksumAlgorithm::kCrc32c;
  CO_TRY_ASSIGN(copy.source_customer_key, customer_key(call.head.fields, KeyOf::kCopySource));
  if (call.head.fields.get("x-goog-metadata-directive") == "REPLACE") {
    copy.attributes = std::move(target.attributes);
  }
  CO_TRY_ASSIGN(copy.encryption, encryption_of_new(call));
  CO_TRY_ASSIGN(const object::CopyResult done, co_await call.service.store.copy(std::move(copy)));
  codec::XmlWriter xml("CopyObjectResult", kXmlNamespace);
  xml.element("LastModified", codec::format_iso8601(done.info.modified));
  xml.element("ETag", "\"" + done.info.etag + "\"");
  Answer answer = xml_answer(xml.finish());
  answer.head.fields.add("x-goog-generation", std::to_string(done.info.generation));
  co_return std::move(answer);
}

}  // namespace

AnswerTask xml_get_object(const Call& call) {
  object::GetRequest get;
  get.bucket = call.bucket_name;
  get.key = call.object_name;
  CO_TRY_ASSIGN(get.conditions, xml_conditions(call.head.fields));
  CO_TRY_ASSIGN(get.customer_key, customer_key(call.head.fields));
  if (names_generation(call.query)) {
    CO_TRY_ASSIGN(const object::ObjectInfo named, co_await named_object(call));
    get.version_id = named.version_id;
    get.conditions.if_generation = named.generation;
  }
  if (const std::string* range = call.head.fields.find("range")) {
    get.range = object::parse_range(*range);
  }
  Result<object::OpenObject> open = co_await open_object(call, std::move(get));
  if (!open.ok()) {
    Error why = co_await missing_error(call, std::move(open).error());
    co_return std::move(why);
  }
  if (must_unpack(call.head.fields, open->info)) co_return unpacked_answer(std::move(*open));
  const bool partial = open->partial && open->info.size_bytes > 0;
  Answer answer = empty_answer(partial ? 206 : 200);
  add_xml_fields(open->info, answer.head.fields);
  CO_TRY(apply_overrides(call, answer.head.fields));
  if (partial) {
    answer.head.fields.add("content-range", "bytes " + std::to_string(open->first) + "-" +
                                                std::to_string(open->first + open->length - 1) +
                                                "/" + std::to_string(open->info.size_bytes));
  }
  answer.length = open->length;
  answer.stream = std::move(open->body);
  co_return std::move(answer);
}

AnswerTask xml_put_object(const Call& call) {
  CO_TRY(co_await require_fields(call));
  CO_TRY_ASSIGN(NewObject object, object_of_fields(call));
  if (const std::string* source = call.head.fields.find("x-goog-copy-source")) {
    Result<Answer> copied = co_await copy_here(call, std::move(object), *source);
    co_return std::move(copied);
  }
  CO_TRY_ASSIGN(
      const object::ObjectInfo info,
      co_await store_object(call, std::move(object), call.body, call.head.content_length));
  Answer answer = empty_answer(200);
  add_xml_fields(info, answer.head.fields);
  answer.head.fields.set("content-type", "text/html; charset=UTF-8");
  co_return std::move(answer);
}

AnswerTask xml_post_object(const Call& call) {
  if (call.head.fields.get("x-goog-resumable") != "start") {
    co_return not_implemented("A POST without x-goog-resumable: start");
  }
  CO_TRY(co_await require_fields(call));
  CO_TRY_ASSIGN(NewObject object, object_of_fields(call));
  const std::string path =
      "/" + call.bucket_name + "/" + codec::uri_encode(call.object_name, false) + "?";
  Result<Answer> begun = co_await begin_upload(call, std::move(object), path, true);
  co_return std::move(begun);
}

AnswerTask xml_delete_object(const Call& call) {
  CO_TRY_ASSIGN(const object::ObjectInfo named, co_await named_object(call));
  object::RemoveRequest remove;
  remove.bucket = call.bucket_name;
  remove.key = call.object_name;
  remove.owner = call.service.owner_in_record(call.caller.account);
  CO_TRY_ASSIGN(remove.conditions, xml_conditions(call.head.fields));
  if (names_generation(call.query)) {
    remove.version_id = named.version_id;
    remove.conditions.if_generation = named.generation;
  }
  CO_TRY(co_await call.service.store.remove(std::move(remove)));
  co_return empty_answer(204);
}

}  // namespace strata::gcs
