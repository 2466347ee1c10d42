// Get, Put, Delete and List of inventories and of the configurations without effect
// (objstore/object/bucket_config/inert.h).
#include <algorithm>
#include <utility>

#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/xml_request.h"
#include "objstore/api/s3/delivery/delivery_access.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/api/s3/request/listing_parameters.h"
#include "objstore/object/bucket_config/inert.h"
#include "objstore/object/bucket_config/inventory.h"

namespace strata::s3 {
namespace {

using bucket_config::InertKind;
using bucket_config::InertSet;

constexpr size_t kInertPageMax = 100;

Error no_such_configuration() {
  return {Code::kNotFound, "NoSuchConfiguration", "The specified configuration does not exist."};
}

// Empty for a kind without ids.
Result<std::string> inert_id(const Call& call, const InertKind& kind) {
  if (kind.list_root.empty()) return std::string();
  const std::string_view id = call.request.query().get("id");
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < 0x20; };
  if (id.empty() || id.size() > bucket_config::kInertIdBytesMax ||
      std::ranges::any_of(id, is_control)) {
    return Error(Code::kInvalidArgument, "InvalidId", "The id must have 1 to 64 characters.");
  }
  return std::string(id);
}

Result<InertSet> inert_of(const object::BucketSettings& all) {
  return InertSet::parse(all.find(object::BucketSetting::kInert), object::kBucketSettingBytesMax);
}

Status keep_inert(const InertSet& set, object::BucketSettings& all) {
  std::optional<std::string> kept;
  if (!set.all().empty()) kept = set.render();
  if (kept && kept->size() > object::kBucketSettingBytesMax)
    return bucket_config::too_many_configurations();
  all.set(object::BucketSetting::kInert, std::move(kept));
  return {};
}

}  // namespace

ResponseTask get_inert(const Call& call) {
  const InertKind& kind = bucket_config::inert_kind(call.operation.selector);
  CO_TRY_ASSIGN(const std::string id, inert_id(call, kind));
  CO_TRY_ASSIGN(const InertSet set, inert_of(*call.bucket.settings));
  const codec::XmlElement* const found = set.find(kind, id);
  if (found == nullptr && !id.empty()) co_return no_such_configuration();
  codec::XmlWriter xml = s3_document(kind.root);
  if (found != nullptr) {
    bucket_config::write_children(xml, bucket_config::without_server_elements(*found));
  }
  co_return xml_response(200, xml.finish());
}

ResponseTask put_inert(const Call& call) {
  const InertKind& kind = bucket_config::inert_kind(call.operation.selector);
  CO_TRY_ASSIGN(const std::string id, inert_id(call, kind));
  CO_TRY_ASSIGN(const std::string xml, co_await read_document(call, kConfigurationXmlBytesMax));
  if (kind.selector == "accelerate" && call.request.bucket().find('.') != std::string::npos) {
    co_return bucket_config::invalid_request(
        "S3 Transfer Acceleration is not supported for buckets with periods (.) in their names");
  }
  CO_TRY_ASSIGN(codec::XmlElement configuration, bucket_config::parse_inert(kind, id, xml));
  if (configuration.child_text("IsEnabled") == "true") {
    note_who_configures(call, configuration);
    bucket_config::schedule_first_report(configuration, call.service.clock.wall_now(),
                                         call.service.lifecycle_day);
  }
  object::BucketEdit edit = [&configuration](const object::BucketInfo& /*bucket*/,
                                             object::BucketSettings& all) -> Status {
    TRY_ASSIGN(InertSet set, inert_of(all));
    TRY(set.put(configuration));
    return keep_inert(set, all);
  };
  CO_TRY(co_await call.service.store.edit_bucket(call.request.bucket(), std::move(edit)));
  co_return empty_response(id.empty() ? 200 : 204);
}

ResponseTask delete_inert(const Call& call) {
  const InertKind& kind = bucket_config::inert_kind(call.operation.selector);
  CO_TRY_ASSIGN(const std::string id, inert_id(call, kind));
  object::BucketEdit edit = [&kind, &id](const object::BucketInfo& /*bucket*/,
                                         object::BucketSettings& all) -> Status {
    TRY_ASSIGN(InertSet set, inert_of(all));
    if (!set.erase(kind, id)) return no_such_configuration();
    return keep_inert(set, all);
  };
  CO_TRY(co_await call.service.store.edit_bucket(call.request.bucket(), std::move(edit)));
  co_return empty_response(204);
}

ResponseTask list_inert(const Call& call) {
  const InertKind& kind = bucket_config::inert_kind(call.operation.selector);
  const std::string_view token = call.request.query().get("continuation-token");
  std::string after;
  if (!token.empty()) {
    CO_TRY_ASSIGN(after, decode_token(token));
  }
  CO_TRY_ASSIGN(const InertSet set, inert_of(*call.bucket.settings));
  codec::XmlWriter xml = s3_document(kind.list_root);
  size_t listed = 0;
  bool truncated = false;
  for (const codec::XmlElement& one : set.all()) {
    if (one.name != kind.root || one.child_text("Id") <= after) continue;
    truncated = listed++ == kInertPageMax;
    if (truncated) break;
    bucket_config::write_children(xml.open(one.name), bucket_config::without_server_elements(one));
    xml.close();
    after = one.child_text("Id");
  }
  xml.element("IsTruncated", truncated);
  if (!token.empty()) xml.element("ContinuationToken", token);
  if (truncated) xml.element("NextContinuationToken", encode_token(after));
  co_return xml_response(200, xml.finish());
}

}  // namespace strata::s3
