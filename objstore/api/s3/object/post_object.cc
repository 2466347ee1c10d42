// PostObject: a PUT by form. The upload itself is PutObject's; only the response differs.
#include "objstore/api/s3/object/post_object.h"

#include <utility>

#include "common/base/codec/encoded_word.h"
#include "common/base/codec/text.h"
#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/form_upload/form_response.h"
#include "objstore/api/s3/call/ignored_values.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/xml_request.h"
#include "objstore/api/s3/request/errors.h"

namespace strata::s3 {

namespace {

// Fields that are headers under the same name.
constexpr std::string_view kHeaderFields[] = {
    "cache-control", "content-disposition", "content-encoding", "content-language",
    "content-type",  "content-md5",         "expires"};
// Headers kept from the POST itself, because they describe its sender.
constexpr std::string_view kKeptHeaders[] = {"host", "origin", "referer", "user-agent",
                                             "x-amz-expected-bucket-owner"};
// Signature fields, which do not become headers of the upload.
constexpr std::string_view kSigningFields[] = {"x-amz-algorithm", "x-amz-credential", "x-amz-date",
                                               "x-amz-security-token", "x-amz-signature"};

// The "tagging" field holds the XML of PutObjectTagging; a PUT says the same in
// a query string.
Result<std::string> tagging_header(std::string_view xml) {
  const Result<codec::XmlElement> root = codec::parse_xml(xml);
  if (root.ok() && root->children.empty()) return std::string();
  const codec::XmlElement* set = root.ok() ? root->child("TagSet") : nullptr;
  if (set == nullptr || root->name != "Tagging") return malformed();
  std::string text;
  for (const codec::XmlElement& tag : set->children) {
    if (tag.name != "Tag" || tag.child("Key") == nullptr || tag.child("Value") == nullptr) {
      return malformed();
    }
    if (!text.empty()) text += '&';
    codec::append_uri_encoded(text, tag.child_text("Key"), true);
    text += '=';
    codec::append_uri_encoded(text, tag.child_text("Value"), true);
  }
  return text;
}

// The header that a field stands for; empty if it is none.
std::string header_of_field(std::string_view name) {
  if (name == "acl") return "x-amz-acl";
  if (is_one_of(name, kHeaderFields)) return std::string(name);
  if (name.starts_with("x-amz-") && !is_one_of(name, kSigningFields)) return std::string(name);
  return {};
}

std::string location_of(const VerifiedRequest& request) {
  std::string url = request.parsed().address();
  if (!request.parsed().virtual_host()) url += "/" + request.bucket();
  url += '/';
  codec::append_uri_encoded(url, request.key(), false);
  return url;
}

// Converts PutObject's response into the form's response.
Response post_response(const VerifiedRequest& request, Response stored) {
  const std::string etag(stored.head.headers.get("etag"));
  const std::string location = location_of(request);
  form_upload::FormResponse form_reply = form_upload::form_response(
      request.form()->form_fields(), {location, request.bucket(), request.key(), etag});
  Response response = form_reply.xml.empty()
                          ? empty_response(form_reply.status)
                          : xml_response(form_reply.status, std::move(form_reply.xml));
  stored.head.headers.set("location", std::move(form_reply.location));
  for (const auto& [name, value] : stored.head.headers.all())
    response.head.headers.add(name, value);
  return response;
}

}  // namespace

Result<std::string> boundary_of_post(const http::Headers& headers) {
  Result<std::string> boundary =
      http::boundary_of(headers.get("content-type"), "multipart/form-data");
  if (boundary.ok()) return boundary;
  const std::string type = ascii_lower(trim(headers.get("content-type")));
  if (type.starts_with("multipart/form-data")) {
    return Error(Code::kInvalidArgument, code::kMalformedPost,
                 "The Content-Type of the form names no boundary, or one that cannot be.");
  }
  const std::string condition = "Bucket POST must be of the enclosure-type multipart/form-data";
  return Error(Code::kPreconditionFailed, condition).with(error_value::kCondition, condition);
}

Result<ParsedRequest> request_of_form(const ParsedRequest& post,
                                      const form_upload::FormUpload& form, bool latin1_headers) {
  http::Headers headers;
  for (const auto& [name, value] : post.head().headers.all()) {
    if (is_one_of(name, kKeptHeaders)) headers.add(name, value);
  }
  const std::string* key = form.form_fields().find("key");
  if (key == nullptr || key->empty()) {
    return invalid_argument(
               "Bucket POST must contain a field named 'key'.  If it is specified, please check "
               "the order of the fields.")
        .with(error_value::kArgument, "key")
        .with(error_value::kValue, "");
  }
  for (const auto& [name, value] : form.form_fields().all()) {
    if (name == "x-minio-fanout-list") return not_implemented(name);
    if (name == "tagging") {
      TRY_ASSIGN(std::string tagging, tagging_header(value));
      if (!tagging.empty()) headers.add("x-amz-tagging", std::move(tagging));
      continue;
    }
    std::string header = header_of_field(name);
    if (header.empty()) continue;
    // Metadata are encoded when they become a header again.
    const bool any_value = header.starts_with("x-amz-meta-");
    if (!form_upload::is_header_value(header) ||
        (!any_value && !form_upload::is_header_value(value))) {
      return invalid_argument("The field '" + std::string(name) + "' holds a control character.");
    }
    const bool reduced = latin1_headers && is_one_of(name, kHeaderFields);
    headers.add(std::move(header), reduced ? codec::to_latin1_header(value) : value);
  }
  return ParsedRequest::of_form(
      post, form.has_file_name() ? form_upload::key_of_form(*key, form.file_name()) : *key,
      std::move(headers));
}

ResponseTask post_object(const Call& call) {
  CO_TRY_ASSIGN(Response stored, co_await put_object(call));
  note_ignored_fields(call);
  co_return post_response(call.request, std::move(stored));
}

}  // namespace strata::s3
