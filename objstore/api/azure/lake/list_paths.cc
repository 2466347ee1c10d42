// Path List: lists a directory, optionally recursively.
#include <algorithm>
#include <map>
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
constexpr uint64_t kPathBytes = 2048;  // in the page and in the response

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

// A page of paths in the order of their names. A directory may be there as a blob and as a prefix:
// it is listed once.
struct PathPage {
  const Call& call;
  const object::ListRequest asked;
  // With those of later pages that came up. A directory that is only a prefix has no info.
  std::map<std::string, std::optional<object::ObjectInfo>> paths{};

  [[nodiscard]] bool is_wanted(std::string_view name) const {
    return name > asked.after && name >= asked.from;
  }

  Status add(const object::ListPage& page) {
    for (const object::ListedObject& listed : page.objects) {
      TRY_ASSIGN(object::ObjectRecord record,
                 object::decode_object(listed.record, object::ObjectDepth::kSummary));
      const std::string name(listed.key);
      paths[name] = record.take_info(name);
    }
    for (std::string name : page.common_prefixes) {
      name.pop_back();
      if (is_wanted(name)) paths.try_emplace(std::move(name));
    }
    return {};
  }

  // The directory "a" comes before the file "a.txt", but the store has its keys, "a/...", after it.
  async::Task<Status> add_directories_before(const std::string& key) {
    for (size_t end = asked.prefix.size(); end < key.size(); ++end) {
      if (static_cast<unsigned char>(key[end]) >= '/') continue;
      const std::string name = key.substr(0, end);
      if (!is_wanted(name) || paths.contains(name)) continue;
      CO_TRY_ASSIGN(const bool is_directory, co_await has_children(call, name));
      if (is_directory) paths.try_emplace(name);
    }
    co_return Status();
  }

  // Reads more than `most` paths, if there are as many.
  async::Task<Status> read(size_t most) {
    object::ListRequest list = asked;
    while (paths.size() <= most) {
      list.keys_max = std::min(most + 1 - paths.size(), object::kListKeysMax);
      CO_TRY_ASSIGN(const object::ListPage page, co_await call.service.store.list(list));
      CO_TRY(add(page));
      if (!page.truncated) co_return Status();
      list.after = page.next;
    }
    if (!asked.delimiter.empty()) CO_TRY(co_await add_directories_before(list.after));
    co_return Status();
  }

  [[nodiscard]] Result<std::string> json() const {
    api::JsonWriter list;
    list.open().open_list("paths");
    for (const auto& [name, info] : paths) {
      TRY_ASSIGN(const BlobState state, info ? state_of(*info) : BlobState());
      write_path(list, name, info ? &*info : nullptr, state);
    }
    return std::move(list.close_list().close()).take();
  }
};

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
  const std::string prefix = directory.empty() ? std::string() : directory + "/";
  object::ListRequest list{
      call.bucket.name, prefix, recursive ? "" : "/",
      *after,           most,   prefix + clean_path(call.query.get("beginfrom"))};
  if (list.from.size() > object::kKeyBytesMax) co_return bad_parameter("beginFrom");
  CO_TRY_ASSIGN(const api::PagePlan plan,
                co_await api::plan_page(call.fault_plan, call.service.store, list));
  // A token is the last name given. After an empty page, a NUL and the plan's gap make it a new
  // one.
  list.after = after->substr(0, after->find('\0'));
  PathPage page{call, list};
  std::string next;
  if (plan.gap.empty()) {
    CO_TRY(co_await page.read(plan.entries_max));
  } else {
    next = list.after + '\0' + plan.gap;
  }
  while (page.paths.size() > plan.entries_max) {
    page.paths.erase(std::prev(page.paths.end()));
    next = page.paths.rbegin()->first;
  }
  api::note_page(call.fault_plan, page.paths.size());
  Response response = empty_response(200);
  response.head.headers.add("content-type", "application/json");
  if (!next.empty()) response.head.headers.add("x-ms-continuation", codec::to_base64(next));
  CO_TRY_ASSIGN(response.body, page.json());
  response.memory = std::move(memory);
  co_return std::move(response);
}

}  // namespace strata::azure
