// Listings of object versions and of soft-deleted objects.
#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "common/gateway/parameters.h"
#include "objstore/api/gcs/call/lazy_crc32c.h"
#include "objstore/api/gcs/call/object_response.h"
#include "objstore/api/gcs/object/listing.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/object/records/version_id.h"
#include "objstore/object/records/versioning.h"

namespace strata::gcs {

namespace {

// The first name below `prefix` and after `after` that has a generation to list; empty if none has.
using FirstName = async::Task<Result<std::string>> (*)(const Call& call, std::string prefix,
                                                       std::string after);

// The search is bounded: after many delete markers, the last of them counts.
async::Task<Result<std::string>> first_with_version(const Call& call, std::string prefix,
                                                    std::string after) {
  object::ListVersionsRequest request;
  request.bucket = call.bucket_name;
  request.prefix = std::move(prefix);
  request.key_marker = std::move(after);
  for (request.versions_max = 2;; request.versions_max = object::kListKeysMax) {
    CO_TRY_ASSIGN(const object::ListVersionsPage page,
                  co_await call.service.store.list_versions(request));
    for (const object::ListedVersion& version : page.versions) {
      if (!version.info.delete_marker) co_return version.info.key;
    }
    if (!page.truncated) co_return std::string();
    if (request.versions_max == object::kListKeysMax) co_return page.next_key_marker;
  }
}

async::Task<Result<std::string>> first_soft_deleted(const Call& call, std::string prefix,
                                                    std::string after) {
  object::ListSoftDeletedRequest request;
  request.bucket = call.bucket_name;
  request.prefix = std::move(prefix);
  request.after_key = std::move(after);
  request.versions_max = 1;
  CO_TRY_ASSIGN(const object::ListSoftDeletedPage page,
                co_await call.service.store.list_soft_deleted(std::move(request)));
  if (page.versions.empty()) co_return std::string();
  co_return page.versions.front().key;
}

bool is_beyond(const ListOptions& options, std::string_view name) {
  return !options.end.empty() && name >= options.end;
}

// Keeps the prefixes that match the glob and have a generation between the offsets. has_markers: a
// prefix may hold nothing but delete markers. The references outlive the task.
async::Task<Status> filter_prefixes(const Call& call, const ListOptions& options,
                                    FirstName first_name, bool has_markers,
                                    std::vector<std::string>& prefixes) {
  std::vector<std::string> kept;
  for (const std::string& prefix : prefixes) {
    const bool holds_start = options.start.starts_with(prefix);
    if (is_beyond(options, prefix)) break;
    if ((prefix < options.start && !holds_start) || !options.glob.matches(prefix)) continue;
    if (has_markers || holds_start || options.end.starts_with(prefix)) {
      const std::string& from = holds_start ? options.start : prefix;
      CO_TRY_ASSIGN(std::string first, co_await first_name(call, from, std::string()));
      if (first.empty() && holds_start) {
        CO_TRY_ASSIGN(first, co_await first_name(call, prefix, from));
      }
      if (first.empty() || is_beyond(options, first)) continue;
    }
    kept.push_back(prefix);
  }
  prefixes = std::move(kept);
  co_return Status();
}

// Up to `most` versions of exactly `name`, after the version `after` if one is given. The markers
// say where a listing goes on: within the name, or else behind it.
async::Task<Result<object::ListVersionsPage>> versions_named(const Call& call, std::string name,
                                                             std::string after, size_t most) {
  object::ListVersionsRequest request;
  request.bucket = call.bucket_name;
  request.prefix = name;
  if (!after.empty()) request.key_marker = name;
  request.version_id_marker = std::move(after);
  // Begins small, since longer names are read in vain.
  for (size_t asked = 2;; asked *= 4) {
    request.versions_max = std::min(asked, most);
    CO_TRY_ASSIGN(object::ListVersionsPage page,
                  co_await call.service.store.list_versions(request));
    const bool goes_on = page.truncated && page.next_key_marker == name;
    if (goes_on && asked < most) continue;
    while (!page.versions.empty() && page.versions.back().info.key != name)
      page.versions.pop_back();
    page.truncated = true;
    page.next_key_marker = name;
    if (!goes_on) page.next_version_id_marker.clear();
    co_return std::move(page);
  }
}

// Inserts the versions of the objects that are named like the page's prefixes, and ends the page
// once they amount to a page themselves. The references outlive the task.
async::Task<Status> add_trailing_versions(const Call& call, const ListOptions& options,
                                          object::ListVersionsPage& page) {
  size_t space = options.most;
  auto at = page.versions.begin();
  for (size_t i = 0; i < page.common_prefixes.size(); ++i) {
    const std::string& prefix = page.common_prefixes[i];
    if (!options.takes(prefix)) continue;
    CO_TRY_ASSIGN(object::ListVersionsPage own,
                  co_await versions_named(call, prefix, std::string(), space));
    while (at != page.versions.end() && at->info.key < prefix) ++at;
    at = page.versions.insert(at, std::make_move_iterator(own.versions.begin()),
                              std::make_move_iterator(own.versions.end()));
    space -= own.versions.size();
    if (space > 0 && own.next_version_id_marker.empty()) continue;
    page.versions.erase(at + std::ssize(own.versions), page.versions.end());
    page.common_prefixes.resize(i + 1);
    page.truncated = true;
    page.next_key_marker = std::move(own.next_key_marker);
    page.next_version_id_marker = std::move(own.next_version_id_marker);
  }
  co_return Status();
}

// The references outlive the task.
async::Task<Result<object::ListVersionsPage>> read_versions_page(const Call& call,
                                                                 const ListOptions& options,
                                                                 const PageStart& start) {
  const bool trailing = options.trailing && !options.delimiter.empty();
  const bool at_prefix =
      start.name.starts_with(options.prefix) &&
      start.name.find(options.delimiter, options.prefix.size()) != std::string::npos;
  if (trailing && at_prefix && !start.version.empty())
    co_return co_await versions_named(call, start.name, start.version, options.most);
  object::ListVersionsRequest request;
  request.bucket = call.bucket_name;
  request.prefix = options.prefix;
  request.delimiter = options.delimiter;
  request.key_marker = start.name;
  request.version_id_marker = start.version;
  request.versions_max = options.most;
  CO_TRY_ASSIGN(object::ListVersionsPage page,
                co_await call.service.store.list_versions(std::move(request)));
  if (trailing) CO_TRY(co_await add_trailing_versions(call, options, page));
  co_return std::move(page);
}

}  // namespace

// Lists each key's versions, newest first. GCS shows a deletion time instead of delete markers.
ResponseTask list_all_versions(const Call& call, const ListOptions& options, PageStart start) {
  CO_TRY_ASSIGN(object::ListVersionsPage page, co_await read_versions_page(call, options, start));
  std::string next;
  if (page.truncated && !is_beyond(options, page.next_key_marker))
    next = page_token(page.next_key_marker, page.next_version_id_marker);
  CrcBudget budget(call);
  for (size_t i = 0; i < page.versions.size(); ++i) {
    object::ObjectInfo& info = page.versions[i].info;
    if (info.delete_marker || !options.takes(info.key)) continue;
    co_await budget.learn(info);
    if (!budget.is_spent()) continue;
    next = page_token(info.key,
                      object::version_marker(info.version_id, store::Sequence(info.generation)));
    std::erase_if(page.common_prefixes, [&info](const std::string& one) { return one > info.key; });
    page.versions.resize(i + 1);
  }
  const bool has_markers = object::versioning_of(call.bucket) != object::Versioning::kNever;
  CO_TRY(co_await filter_prefixes(call, options, first_with_version, has_markers,
                                  page.common_prefixes));
  // The successor of the page's first version ended the previous page.
  std::optional<object::ObjectInfo> previous;
  if (!page.versions.empty() && !page.versions.front().latest && !start.version.empty()) {
    object::VersionName name{call.bucket_name, start.name,
                             std::string(object::id_of_version_marker(start.version))};
    Result<object::ObjectInfo> found = co_await call.service.store.describe(std::move(name));
    if (!found.ok() && found.error().code != Code::kNotFound) co_return found.error();
    if (found.ok()) previous = std::move(*found);
  }
  JsonWriter out;
  write_page_head(out, next, page.common_prefixes);
  out.open_list("items");
  ObjectJsonContext context = object_context_of(call);
  context.keyed = false;
  const object::ObjectInfo* newer = previous ? &*previous : nullptr;
  for (const object::ListedVersion& version : page.versions) {
    const object::ObjectInfo& info = version.info;
    context.deleted.reset();
    // If the version's successor was just deleted, fall back to its own time.
    if (!version.latest) {
      context.deleted =
          newer != nullptr && newer->key == info.key ? newer->modified : info.modified;
    }
    newer = &info;
    if (!info.delete_marker && options.takes(info.key))
      out.raw_item(visible_json(call, info, context, api::Seen::kListedVersion));
  }
  out.close_list().close();
  co_return json_response(std::move(out).take());
}

ResponseTask list_soft_deleted(const Call& call, const ListOptions& options, PageStart start) {
  object::ListSoftDeletedRequest request;
  request.bucket = call.bucket_name;
  request.prefix = options.prefix;
  request.delimiter = options.delimiter;
  request.after_key = std::move(start.name);
  request.after_generation = gateway::parse_long(start.version).value_or(0);
  request.versions_max = options.most;
  CO_TRY_ASSIGN(object::ListSoftDeletedPage page,
                co_await call.service.store.list_soft_deleted(std::move(request)));
  std::string next;
  if (page.truncated && !is_beyond(options, page.next_key))
    next = page_token(page.next_key, std::to_string(page.next_generation));
  CO_TRY(co_await filter_prefixes(call, options, first_soft_deleted, false, page.common_prefixes));
  JsonWriter out;
  write_page_head(out, next, page.common_prefixes);
  out.open_list("items");
  ObjectJsonContext context = object_context_of(call);
  context.keyed = false;
  for (object::ObjectInfo& info : page.versions) {
    (void)lookup_crc32c(call, info);  // its bytes cannot be read until it is restored
    if (options.takes(info.key))
      out.raw_item(visible_json(call, info, context, api::Seen::kListedVersion));
  }
  out.close_list().close();
  co_return json_response(std::move(out).take());
}

}  // namespace strata::gcs
