// Path List: lists a directory, optionally recursively.
#include <algorithm>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/runtime/async/take_memory.h"
#include "objstore/api/azure/call/blob_name.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/lake/directory.h"
#include "objstore/api/azure/lake/mode.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/api/shared/json_writer.h"
#include "objstore/api/shared/listing_faults.h"
#include "objstore/object/records/record_format.h"

namespace strata::azure {

namespace {

constexpr size_t kPathsMax = 5000;
constexpr uint64_t kPathBytes = 1024;  // in a response

void write_path(api::JsonWriter& list, std::string_view name, const object::ObjectInfo* info,
                const BlobState& state) {
  list.open().text("name", name);
  const bool directory = info == nullptr || state.directory;
  if (directory) list.text("isDirectory", "true");
  if (info != nullptr) {
    list.text("contentLength", std::to_string(info->size_bytes)).text("eTag", etag_of(*info));
    list.text("lastModified", codec::format_http_date(modified_of(*info, state)));
  } else {
    list.text("contentLength", "0");
  }
  list.text("owner", or_superuser(state.owner))
      .text("group", or_superuser(state.group))
      .text("permissions", mode_text(state, directory));
  list.close();
}

// A directory may be there as a blob and as a prefix: it is listed once.
struct PathListing {
  api::JsonWriter list{};
  std::string last_directory{};
  size_t count = 0;

  Status add(const object::ListedObject& listed) {
    TRY_ASSIGN(object::ObjectRecord record,
               object::decode_object(listed.record, object::ObjectDepth::kSummary));
    const object::ObjectInfo info = record.take_info(std::string(listed.key));
    TRY_ASSIGN(const BlobState state, state_of(info));
    write_path(list, info.key, &info, state);
    if (state.directory) last_directory = info.key;
    ++count;
    return {};
  }
  void add_prefix(std::string_view prefix) {
    prefix.remove_suffix(1);
    if (prefix == last_directory) return;
    write_path(list, prefix, nullptr, {});
    ++count;
  }
};

Status add_page(const object::ListPage& page, PathListing& listing) {
  auto prefix = page.common_prefixes.begin();
  for (const object::ListedObject& listed : page.objects) {
    for (; prefix != page.common_prefixes.end() && *prefix < listed.key; ++prefix) {
      listing.add_prefix(*prefix);
    }
    TRY(listing.add(listed));
  }
  for (; prefix != page.common_prefixes.end(); ++prefix) listing.add_prefix(*prefix);
  return {};
}

}  // namespace

ResponseTask list_paths(const Call& call) {
  CO_TRY_ASSIGN(const bool recursive, call.query.flag("recursive"));
  CO_TRY_ASSIGN(const std::optional<uint64_t> wanted, call.query.number("maxresults"));
  const size_t most = std::clamp<uint64_t>(wanted.value_or(kPathsMax), 1, kPathsMax);
  const std::string written = clean_path(call.query.get("directory"));
  CO_TRY_ASSIGN(const std::string directory, co_await key_of_name(call, call.identity, written));
  if (directory != written) CO_TRY(require_below(call, call.identity, directory));
  const std::optional<std::string> after = codec::from_base64(call.query.get("continuation"));
  if (!after) co_return bad_parameter("continuation");
  CO_TRY_ASSIGN(const Path path, co_await find_path(call, directory));
  if (!path.directory) co_return refuse(code::kPathNotFound);
  CO_TRY_ASSIGN(MemoryLease memory,
                co_await async::take_memory(call.service.memory, most * kPathBytes));
  PathListing listing;
  listing.list.open().open_list("paths");
  object::ListRequest asked{call.bucket.name, directory.empty() ? std::string() : directory + "/",
                            recursive ? "" : "/", *after, most};
  object::ListRequest list = asked;
  CO_TRY_ASSIGN(const api::PagePlan plan,
                co_await api::plan_page(call.fault_plan, call.service.store, std::move(list)));
  std::string next = plan.gap;
  for (bool more = plan.gap.empty(); more;) {
    list = asked;
    list.keys_max = std::min(plan.entries_max - listing.count, object::kListKeysMax);
    CO_TRY_ASSIGN(const object::ListPage page, co_await call.service.store.list(std::move(list)));
    CO_TRY(add_page(page, listing));
    asked.after = next = page.truncated ? page.next : std::string();
    more = !next.empty() && listing.count < plan.entries_max;
  }
  api::note_page(call.fault_plan, listing.count);
  Response response = empty_response(200);
  response.head.headers.add("content-type", "application/json");
  if (!next.empty()) response.head.headers.add("x-ms-continuation", codec::to_base64(next));
  response.body = std::move(listing.list.close_list().close()).take();
  response.memory = std::move(memory);
  co_return std::move(response);
}

}  // namespace strata::azure
