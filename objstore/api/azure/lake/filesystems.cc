// Filesystems: containers, as the Data Lake API calls them.
#include <algorithm>
#include <utility>

#include "common/base/codec/http_date.h"
#include "objstore/api/azure/call/container_state.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/path_headers.h"
#include "objstore/api/shared/json_writer.h"

namespace strata::azure {

namespace {

constexpr size_t kFilesystemsMax = 5000;

}  // namespace

ResponseTask list_filesystems(const Call& call) {
  const std::string_view prefix = call.query.get("prefix");
  const std::string_view after = call.query.get("continuation");
  CO_TRY_ASSIGN(const std::optional<uint64_t> wanted, call.query.number("maxresults"));
  const size_t most = std::clamp<uint64_t>(wanted.value_or(kFilesystemsMax), 1, kFilesystemsMax);
  CO_TRY_ASSIGN(std::vector<object::BucketInfo> buckets,
                co_await call.service.store.list_buckets());
  std::ranges::sort(buckets, {}, [](const auto& one) { return container_of_bucket(one.name); });
  const std::string owner = call.service.owner_in_record(call.identity.caller.account);
  api::JsonWriter list;
  list.open().open_list("filesystems");
  size_t count = 0;
  Response response = empty_response(200);
  std::string last;
  for (const object::BucketInfo& bucket : buckets) {
    const std::string name = container_of_bucket(bucket.name);
    if (bucket.owner != owner || !name.starts_with(prefix) || name <= after) continue;
    if (count++ == most) {
      response.head.headers.add("x-ms-continuation", last);
      break;
    }
    CO_TRY_ASSIGN(const ContainerState state, decode_container(*bucket.settings));
    list.open().text("name", name);
    list.text("lastModified", codec::format_http_date(modified_of(bucket, state)));
    list.text("eTag", etag_of(bucket, state)).close();
    last = name;
  }
  response.head.headers.add("content-type", "application/json");
  response.body = std::move(list.close_list().close()).take();
  co_return std::move(response);
}

ResponseTask get_filesystem_properties(const Call& call) {
  CO_TRY_ASSIGN(const ContainerState state, decode_container(*call.bucket.settings));
  Response response = container_response(200, call.bucket, state);
  http::Headers& headers = response.head.headers;
  headers.add("x-ms-namespace-enabled", call.service.account.hierarchical ? "true" : "false");
  headers.add("x-ms-properties", properties_text(state.metadata));
  response.length = 0;
  co_return std::move(response);
}

ResponseTask set_filesystem_properties(const Call& call) {
  CO_TRY_ASSIGN(const Metadata properties, parse_properties(call.headers().get("x-ms-properties")));
  ContainerEdit edit = [&](ContainerState& state, object::BucketSettings&) -> Status {
    TRY(check_container_lease(call, state));
    state.metadata = properties;
    state.changed = call.now();
    return {};
  };
  CO_TRY_ASSIGN(const ContainerState changed, co_await change_container(call, std::move(edit)));
  co_return container_response(200, call.bucket, changed);
}

}  // namespace strata::azure
