// Get Blob Tags and Set Blob Tags.
#include <utility>

#include "common/base/codec/xml.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/call/tags_xml.h"
#include "objstore/api/azure/call/transfer_body.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

constexpr size_t kTagsBytesMax = 64 * kKiB;

Result<object::Tags> parse_tags(const Call& call, const std::string& text) {
  TRY_ASSIGN(const codec::XmlElement root, parse_body(call, text, "Tags"));
  const codec::XmlElement* const set = root.child("TagSet");
  if (set == nullptr) return refuse(code::kInvalidXml);
  object::Tags tags;
  tags.reserve(set->children.size());
  for (const codec::XmlElement& tag : set->children) {
    if (tag.name != "Tag") return refuse(code::kInvalidXml);
    tags.emplace_back(tag.child_text("Key"), tag.child_text("Value"));
  }
  TRY(check_tag_characters(tags));
  return tags;
}

}  // namespace

ResponseTask get_blob_tags(const Call& call) {
  CO_TRY_ASSIGN(object::VersionName name, named_version(call));
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.store.describe(std::move(name)));
  if (info.delete_marker) co_return refuse(code::kBlobNotFound);
  CO_TRY_ASSIGN(const BlobState state, state_of(info));
  CO_TRY_ASSIGN(const BlobConditions conditions, parse_conditions(call));
  CO_TRY(check_read(conditions, info, state, call.now()));
  codec::XmlWriter xml("Tags", "");
  write_tag_set(xml, info.extras.tags);
  co_return xml_response(xml.finish());
}

ResponseTask set_blob_tags(const Call& call) {
  CO_TRY_ASSIGN(ExpectedBody expected, expected_body(call.head));
  TransferBody verified(call.body, std::move(expected));
  CO_TRY_ASSIGN(const gateway::Document body,
                co_await read_document(call, verified, kTagsBytesMax));
  CO_TRY_ASSIGN(const object::Tags tags, parse_tags(call, body.text));
  CO_TRY_ASSIGN(BlobConditions conditions, parse_conditions(call));
  CO_TRY_ASSIGN(object::VersionName name, named_version(call));
  auto update = update_request(call, std::move(name), std::move(conditions));
  update.event = tags.empty() ? object::EventKind::kTagsDelete : object::EventKind::kTagsPut;
  api::ConditionValues stated;
  stated.tags = tags;
  CO_TRY(co_await require(call, call.operation.action, update.name, &stated));
  update.unseen = true;  // as on Azure, the entity tag stays
  update.edit = [&tags](object::Attributes&, object::Extras& extras) -> Status {
    extras.tags = tags;
    return {};
  };
  CO_TRY(co_await call.service.store.update(std::move(update)));
  co_return empty_response(204);
}

}  // namespace strata::azure
