// The XML API's operations on objects: GET, PUT, POST and DELETE.
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/codec/xml.h"
#include "common/gateway/parameters.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/object/named_version.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/gcs/xml/xml_headers.h"

namespace strata::gcs {

namespace {

// Applies the response header overrides of a signed URL.
Status apply_overrides(const Call& call, http::Headers& headers) {
  for (const std::string_view parameter :
       {"response-content-type", "response-content-disposition"}) {
    const std::string* const value = call.query.find(parameter);
    if (value == nullptr) continue;
    if (call.caller.is_anonymous()) {
      return invalid("Only a signed request may change the headers of the answer.");
    }
    for (const char c : *value) {
      if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) {
        return invalid("The parameter " + std::string(parameter) + " is no header's value.");
      }
    }
    headers.set(parameter.substr(parameter.find('-') + 1), *value);
  }
  return {};
}

void add_s3_metadata(http::Headers& headers) {
  const http::Headers googles = headers;
  for (const auto& [name, value] : googles.all()) {
    if (!name.starts_with(kMetaPrefix)) continue;
    headers.add(std::string(kS3MetaPrefix) + name.substr(kMetaPrefix.size()), value);
  }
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

ResponseTask copy_here(const Call& call, std::string_view source_header) {
  const http::Headers& headers = call.head.headers;
  CO_TRY_ASSIGN(const SourceName name, parse_source(source_header));
  const std::string whole_name = name.bucket + "/" + name.object;
  CO_TRY_ASSIGN(NewObject target, co_await object_of_headers(call, whole_name));
  std::optional<uint64_t> generation;
  if (const std::string* stated = headers.find("x-goog-copy-source-generation")) {
    generation = gateway::parse_long(*stated);
    if (!generation) co_return invalid("x-goog-copy-source-generation is no number.");
  }
  CO_TRY_ASSIGN(const api::Bucket bucket, co_await call.service.find_bucket(name.bucket));
  const Call from = call.at(bucket, name.object);
  CO_TRY(co_await require(from, "s3:GetObject", name.object, generation));
  CO_TRY_ASSIGN(object::ObjectInfo source, co_await find_object(from, name.object, generation));
  CO_TRY(target.stated.size.check(source.size_bytes, true));
  if (headers.get("x-goog-metadata-directive") != "REPLACE") {
    // The storage class comes from the request even if the other metadata is copied.
    std::string storage_class = std::move(target.attributes.storage_class);
    target.attributes = source.attributes;
    target.attributes.storage_class = std::move(storage_class);
    target.attributes.website_redirect_location.clear();
    if (!target.extras.custom_time) {
      target.extras.custom_time = source.extras.custom_time;
      target.extras.custom_micros = source.extras.custom_micros;
    }
  }
  CopyPlan copying{std::move(source), std::move(target), generation.has_value()};
  CO_TRY_ASSIGN(const object::ObjectInfo info, co_await copy_at_once(from, call, copying));
  codec::XmlWriter xml("CopyObjectResult", kXmlNamespace);
  xml.element("LastModified", codec::format_iso8601(info.modified));
  xml.element("ETag", "\"" + info.etag + "\"");
  Response response = xml_response(xml.finish());
  response.head.headers.add("x-goog-generation", std::to_string(info.generation));
  co_return std::move(response);
}

}  // namespace

ResponseTask xml_get_object(const Call& call) {
  CO_TRY_ASSIGN(Response response, co_await download_object(call));
  if (!response.error) CO_TRY(apply_overrides(call, response.head.headers));
  if (call.identity.as_for_s3) add_s3_metadata(response.head.headers);
  co_return std::move(response);
}

ResponseTask xml_put_object(const Call& call) {
  if (const std::string* source = call.head.headers.find("x-goog-copy-source")) {
    co_return co_await copy_here(call, *source);
  }
  CO_TRY_ASSIGN(NewObject object, co_await object_of_headers(call));
  CO_TRY_ASSIGN(
      const object::ObjectInfo info,
      co_await store_object(call, std::move(object), call.body, call.head.content_length));
  Response response = empty_response(200);
  add_xml_headers(info, response.head.headers);
  response.head.headers.set("content-type", "text/html; charset=UTF-8");
  co_return std::move(response);
}

ResponseTask xml_post_object(const Call& call) {
  if (call.head.headers.get("x-goog-resumable") != "start") {
    co_return not_implemented("A POST without x-goog-resumable: start");
  }
  CO_TRY_ASSIGN(NewObject object, co_await object_of_headers(call));
  const std::string path = call.head.path + "?";  // the bucket may be in the host's name
  co_return co_await begin_upload(call, std::move(object), path);
}

}  // namespace strata::gcs
