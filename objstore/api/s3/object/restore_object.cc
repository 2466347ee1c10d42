// RestoreObject.
#include <utility>

#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/versions.h"
#include "objstore/api/s3/call/xml_request.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/object/records/archive.h"

namespace strata::s3 {

namespace {

constexpr size_t kRestoreElementsMax = 256;
constexpr uint64_t kRestoreDaysMax = 36'500;

Result<object::RestoreSpeed> speed_of_tier(std::string_view tier) {
  if (tier == "Expedited") return object::RestoreSpeed::kExpedited;
  if (tier == "Standard") return object::RestoreSpeed::kStandard;
  if (tier == "Bulk") return object::RestoreSpeed::kBulk;
  return malformed();
}

Result<object::RestoreOptions> parse_restore(std::string_view document) {
  TRY_ASSIGN(
      const codec::XmlElement root,
      parse_root(document, "RestoreRequest", kConfigurationXmlBytesMax, kRestoreElementsMax));
  std::optional<std::string> days;
  std::optional<std::string> tier;
  std::optional<std::string> job_tier;
  const auto other = [&job_tier](const codec::XmlElement& child) -> Status {
    if (child.name == "Description") return {};
    if (is_one_of(child.name, {"Type", "SelectParameters", "OutputLocation"})) {
      return not_implemented(child.name + ", for a restore of the type SELECT");
    }
    if (child.name != "GlacierJobParameters" || child.children.empty()) return malformed();
    return read_children(child, {{"Tier", job_tier}});
  };
  TRY(read_children(root, {{"Days", days}, {"Tier", tier}}, other));
  object::RestoreOptions options;
  TRY_ASSIGN(options.speed, speed_of_tier(trim(job_tier.value_or(tier.value_or("Standard")))));
  if (!days) return options;
  const uint64_t count = parse_u64(trim(*days)).value_or(0);
  if (count == 0 || count > kRestoreDaysMax) {
    return invalid_argument("Days must be a number from 1 to " + std::to_string(kRestoreDaysMax) +
                            ".");
  }
  options.days = std::chrono::days(count);
  return options;
}

}  // namespace

ResponseTask restore_object(const Call& call) {
  CO_TRY_ASSIGN(object::VersionName name, named_version(call.request));
  CO_TRY_ASSIGN(object::RestoreOptions options, co_await read_parsed(call, parse_restore));
  options.takes_time = call.service.store.archive_rules().delays_restores_in(name.bucket);
  bool was_there = false;
  object::UpdateRequest update;
  update.cause = call.cause;
  update.event = object::EventKind::kRestoreBegun;
  update.name = name;
  update.unseen = true;
  update.from_archive = true;
  update.edit = [&](object::Attributes& attributes, object::Extras& extras) -> Status {
    TRY_ASSIGN(was_there, object::restore_archived(options, attributes, extras,
                                                   call.service.clock.wall_now()));
    if (!was_there && !options.takes_time) extras.restore->ready = object::kRestoreAnnounced;
    return {};
  };
  const Result<object::ObjectInfo> done = co_await call.service.store.update(std::move(update));
  if (done.ok()) {
    Response accepted = empty_response(was_there ? 200 : 202);
    if (!was_there) accepted.billed_class = done->attributes.storage_class;
    add_version_header(call.bucket, done->version_id, "x-amz-version-id", accepted);
    co_return std::move(accepted);
  }
  Error error = done.error();
  Result<Response> response = co_await explain_missing(call, std::move(name), std::move(error));
  co_return std::move(response);
}

}  // namespace strata::s3
