// Set Blob Expiry, and the same headers in Path Create.
#include "objstore/api/azure/lake/expiry.h"

#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/api/azure/call/container_state.h"
#include "objstore/api/azure/call/directories.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

constexpr std::string_view kExpiryOption = "x-ms-expiry-option";
constexpr std::string_view kExpiryTime = "x-ms-expiry-time";
constexpr std::chrono::milliseconds kExpiryDelayMax = std::chrono::years(1000);

std::optional<io::WallTime> delayed_by(std::string_view milliseconds, io::WallTime from) {
  const std::optional<int64_t> count = parse_i64(milliseconds);
  if (!count || *count < 0 || *count > kExpiryDelayMax.count()) return std::nullopt;
  return from + std::chrono::milliseconds(*count);
}

}  // namespace

async::Task<Status> watch_expiry(const Call& call) {
  CO_TRY_ASSIGN(const ContainerState seen, decode_container(*call.bucket.settings));
  if (seen.files_expire) co_return Status();
  // Not change_container(), which would apply the file's conditions to the container.
  object::BucketEdit edit = [](const object::BucketInfo&,
                               object::BucketSettings& settings) -> Status {
    TRY_ASSIGN(ContainerState state, decode_container(settings));
    state.files_expire = true;
    settings.set(object::BucketSetting::kAzure, encode(state));
    return {};
  };
  co_return co_await call.service.store.edit_bucket(call.bucket.name, std::move(edit));
}

async::Task<Status> prepare_expiry(const Call& call) {
  if (call.headers().get(kExpiryTime).empty()) co_return Status();
  const object::VersionName name = call.current();
  CO_TRY(co_await require(call, "s3:DeleteObject", name));
  co_return co_await watch_expiry(call);
}

Status apply_expiry_headers(const Call& call, BlobState& state) {
  const std::string option = ascii_lower(call.headers().get(kExpiryOption));
  const std::string_view time = call.headers().get(kExpiryTime);
  state.expires.reset();
  if (option.empty()) return time.empty() ? Status() : missing_header(kExpiryOption);
  if (option == "neverexpire") return time.empty() ? Status() : bad_header(kExpiryTime);
  if (state.directory || !is_one_of(option, {"absolute", "relativetonow", "relativetocreation"})) {
    return bad_header(kExpiryOption);
  }
  if (time.empty()) return missing_header(kExpiryTime);
  const io::WallTime now = call.now();
  const io::WallTime from = option == "relativetonow" ? now : state.created.value_or(now);
  state.expires = option == "absolute" ? codec::parse_http_date(time) : delayed_by(time, from);
  return state.expires && *state.expires >= now ? Status() : bad_header(kExpiryTime);
}

ResponseTask set_blob_expiry(const Call& call) {
  if (call.headers().get(kExpiryOption).empty()) co_return missing_header(kExpiryOption);
  CO_TRY_ASSIGN(BlobConditions conditions, parse_conditions(call));
  CO_TRY(co_await prepare_expiry(call));
  if (call.service.account.hierarchical) co_await store_parents(call, call.target.blob);
  StateEdit edit = [&call](const object::ObjectInfo*, BlobState& state) {
    return apply_expiry_headers(call, state);
  };
  auto update = update_request(call, call.current(), std::move(conditions), std::move(edit));
  update.unseen = true;  // Azure keeps the entity tag
  update.event.reset();
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.store.update(std::move(update)));
  co_return changed_response(200, info);
}

}  // namespace strata::azure
