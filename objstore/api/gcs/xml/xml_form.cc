// POST Object by an HTML form. It runs as a PUT with the form's fields as headers and the
// permissions of the policy's signer.
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/strings.h"
#include "common/gateway/ignored.h"
#include "objstore/api/form_upload/form_response.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/gcs/xml/xml_headers.h"

namespace strata::gcs {

namespace {

// Fields that are headers under the same name.
constexpr std::string_view kHeaderFields[] = {
    "cache-control", "content-disposition", "content-encoding", "content-language",
    "content-type",  "content-md5",         "expires"};
// Headers kept from the POST itself, because they describe its sender.
constexpr std::string_view kKeptHeaders[] = {"host", "origin", "referer", "user-agent",
                                             "x-forwarded-proto"};

// The header that a field stands for; empty if it is none.
std::string header_of_field(std::string_view name) {
  if (name == "acl") return "x-goog-acl";
  if (is_one_of(name, kHeaderFields)) return std::string(name);
  if (name.starts_with("x-goog-") || name.starts_with("x-amz-")) return std::string(name);
  return {};
}

// call.head has the fields that stand for headers.
void note_ignored_fields(const Call& call) {
  gateway::note_ignored_head(call.summary, call.head);
  for (const auto& [name, value] : call.form->all()) {
    if (header_of_field(name).empty()) gateway::note_ignored_field(call.summary, name);
  }
}

}  // namespace

Result<http::RequestHead> head_of_form(const http::RequestHead& post,
                                       const form_upload::FormFields& form_fields) {
  http::RequestHead head = post;
  head.headers = http::Headers();
  head.content_length.reset();
  for (const auto& [name, value] : post.headers.all()) {
    if (is_one_of(name, kKeptHeaders)) head.headers.add(name, value);
  }
  for (const auto& [name, value] : form_fields.all()) {
    std::string header = header_of_field(name);
    if (header.empty()) continue;
    if (!form_upload::is_header_value(header) || !form_upload::is_header_value(value)) {
      return invalid("The field '" + name + "' holds a control character.");
    }
    head.headers.add(std::move(header), value);
  }
  return head;
}

ResponseTask xml_post_form(const Call& call) {
  const std::string& object_name = call.object_name;
  note_ignored_fields(call);
  CO_TRY_ASSIGN(NewObject object, co_await object_of_headers(call));
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await store_object(call, std::move(object), call.body, std::nullopt));
  const std::string etag = "\"" + info.etag + "\"";
  const std::string location = address_of_request(call.head) + "/" + call.bucket_name + "/" +
                               codec::uri_encode(object_name, false);
  form_upload::FormResponse form_reply =
      form_upload::form_response(*call.form, {location, call.bucket_name, object_name, etag});
  Response response = form_reply.xml.empty() ? empty_response(form_reply.status)
                                             : xml_response(std::move(form_reply.xml));
  response.head.status = form_reply.status;
  response.head.headers.set("location", std::move(form_reply.location));
  response.head.headers.set("etag", etag);
  co_return std::move(response);
}

}  // namespace strata::gcs
