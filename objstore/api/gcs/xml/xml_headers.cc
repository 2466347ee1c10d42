// Builds a NewObject from content headers and x-goog-* headers.
#include "objstore/api/gcs/xml/xml_headers.h"

#include <map>
#include <utility>

#include "common/base/codec/text.h"
#include "common/gateway/ignored.h"
#include "objstore/api/gcs/call/object_resource.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/call/requested_acl.h"
#include "objstore/api/gcs/call/storage_class.h"
#include "objstore/api/gcs/object/named_version.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/gcs/xml/s3_twins.h"

namespace strata::gcs {

namespace {

// Whether an x-amz- header stands in for its x-goog- twin. Reports it otherwise.
bool takes_s3_header(const Call& call, const std::string& name, bool is_valid) {
  if (is_valid && call.head.headers.find(twin_of(name)) == nullptr &&
      is_of_signer(call.identity, call.query, name)) {
    return true;
  }
  gateway::note_ignored(call.summary, gateway::ParameterLocation::kHeader, name);
  return false;
}

// Converts the headers to the equivalent JSON object resource.
Json document_of_headers(const Call& call) {
  Json document = Json::object();
  for (const auto& [name, value] : call.head.headers.all()) {
    if (name == "x-amz-storage-class" && takes_s3_header(call, name, stored_class(value).ok())) {
      document["storageClass"] = value;
    }
    if (name == "x-goog-storage-class") document["storageClass"] = value;
    if (name == "x-goog-custom-time") document["customTime"] = value;
    if (name == "x-goog-object-lock-retain-until-date")
      document["retention"]["retainUntilTime"] = value;
    if (name == "x-goog-object-lock-mode") {
      document["retention"]["mode"] = value == "COMPLIANCE"   ? "Locked"
                                      : value == "GOVERNANCE" ? "Unlocked"
                                                              : value;
    }
  }
  return document;
}

// The values of a repeated name are joined, as in RFC 9110 section 5.3.
Status apply_metadata_headers(const Call& call, object::Attributes& attributes) {
  std::map<std::string, std::string> metadata;
  for (const auto& [header, value] : call.head.headers.all()) {
    const bool of_s3 = header.starts_with(kS3MetaPrefix);
    if (!of_s3 && !header.starts_with(kMetaPrefix)) continue;
    const std::string name = header.substr((of_s3 ? kS3MetaPrefix : kMetaPrefix).size());
    Status named = check_metadata_name(name);
    if (of_s3 && !takes_s3_header(call, header, named.ok())) continue;
    if (!named.ok()) return named;
    const auto [entry, is_new] = metadata.try_emplace(name, value);
    if (!is_new) entry->second.append(",").append(value);
  }
  attributes.user_metadata.assign(metadata.begin(), metadata.end());
  return {};
}

}  // namespace

async::Task<Result<NewObject>> object_of_headers(const Call& call, std::string_view source) {
  const http::Headers& headers = call.head.headers;
  const Json document = document_of_headers(call);
  const std::string_view predefined = headers.get("x-goog-acl");
  CO_TRY(co_await require_write(call, call.object_name, predefined, document, source));
  // with_google_twins() has renamed those that count.
  for (const std::string_view left : {"x-amz-acl", "x-amz-metadata-directive"}) {
    if (headers.find(left) == nullptr) continue;
    gateway::note_ignored(call.summary, gateway::ParameterLocation::kHeader, left);
  }
  NewObject object;
  object.name = call.object_name;
  object::Attributes& attributes = object.attributes;
  CO_TRY(apply_object_json(document, UpdateMode::kPatch, attributes, object.extras));
  attributes.content_type = headers.get("content-type");
  attributes.content_encoding = headers.get("content-encoding");
  attributes.content_language = headers.get("content-language");
  attributes.content_disposition = headers.get("content-disposition");
  attributes.cache_control = headers.get("cache-control");
  CO_TRY(apply_metadata_headers(call, attributes));
  CO_TRY(add_expected_hashes(headers, object.stated));
  CO_TRY_ASSIGN(object.conditions, write_conditions(call));
  object.extras.owner = owner_of_new(call);
  apply_default_class(call, document, attributes, object.extras);
  CO_TRY(apply_new_acl(call, predefined, document, object.extras));
  co_return std::move(object);
}

bool encodes_names(const Call& call) {
  return call.query.get("encoding-type") == "url";
}

std::string listed_name(const Call& call, const std::string& name) {
  return encodes_names(call) ? codec::uri_encode(name, false) : name;
}

Response xml_response(std::string document) {
  return gateway::text_response(200, "application/xml; charset=UTF-8", std::move(document));
}

}  // namespace strata::gcs
