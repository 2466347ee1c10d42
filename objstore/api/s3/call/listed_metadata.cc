// Writes headers as elements, with the names that MinIO gives them.
#include "objstore/api/s3/call/listed_metadata.h"

#include "common/base/codec/text.h"
#include "common/base/strings.h"
#include "common/gateway/ignored.h"
#include "objstore/api/s3/call/encryption_headers.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/services/notifications/minio_metadata.h"

namespace strata::s3 {
namespace {

std::string tags_as_query(const object::Tags& tags) {
  std::string text;
  for (const auto& [key, value] : tags) {
    if (!text.empty()) text += '&';
    text += codec::uri_encode(key, true) + '=' + codec::uri_encode(value, true);
  }
  return text;
}

void write_user_metadata(codec::XmlWriter& xml, const object::ObjectInfo& info) {
  xml.open("UserMetadata");
  for (const auto& [name, value] : notifications::minio_headers(info)) {
    // Not every header's name is a name in XML.
    if (!is_alphanumeric_or(name, "-_.")) continue;
    const bool is_text = codec::is_utf8(value) && !has_control_character(value);
    xml.element(name, is_text ? value : codec::uri_encode(value, false));
  }
  http::Headers encryption;
  add_encryption_headers(encryption, info.extras, false);
  for (const auto& [name, value] : encryption.all()) {
    if (!name.ends_with("key-md5")) xml.element(notifications::capitalised(name), value);
  }
  xml.close();
}

}  // namespace

bool asks_for_metadata(const Call& call) {
  const std::string_view value = call.request.query().get("metadata");
  if (value.empty() || value == "false") return false;
  // A Version 2 URL does not sign the parameter, so its holder may have added it.
  if (value == "true" && call.request.mechanism() != Mechanism::kQueryV2) return true;
  gateway::note_ignored(call.summary, gateway::ParameterLocation::kQuery, "metadata");
  return false;
}

void write_listed_metadata(codec::XmlWriter& xml, const Call& call, object::ObjectInfo info) {
  const api::Requester requester = requester_of(call);
  const bool of_versions = call.operation.selector == "versions";
  api::AccessQuery read{call.rules, "s3:GetObject", info.key};
  if (of_versions) read.version = info.version_id;
  const Result<access::Decision> decision = api::decide(requester, read, &info.extras);
  api::redact_for(requester, call.rules,
                  of_versions ? api::Seen::kListedVersion : api::Seen::kListed, info);
  if (decision.ok() && decision->allowed) write_user_metadata(xml, info);
  if (!info.extras.tags.empty()) xml.element("UserTags", tags_as_query(info.extras.tags));
}

void add_asked_tags(const Call& call, const object::Tags& tags, http::Headers& headers) {
  if (tags.empty() || call.request.headers().get("x-amz-tagging-directive") != "ACCESS") return;
  headers.add("x-amz-tagging", tags_as_query(tags));
}

}  // namespace strata::s3
