// storage.objects.list: the objects of a bucket, page by page.
#include <algorithm>
#include <utility>

#include "common/gateway/ignored.h"
#include "common/runtime/async/take_memory.h"
#include "objstore/api/gcs/call/lazy_crc32c.h"
#include "objstore/api/gcs/call/managed_folders.h"
#include "objstore/api/gcs/call/object_response.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/object/listing.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/shared/listing_faults.h"
#include "objstore/object/records/record_format.h"

namespace strata::gcs {

namespace {

constexpr uint64_t kEntryBytes = 2 * kKiB;  // memory reserved per entry of a page
constexpr int kPagesPassedMax = 20;         // pages filtered out by a glob, per response

// Builds one page of the response.
class ObjectsPage {
 public:
  // All outlive this.
  ObjectsPage(const Call& call, const ListOptions& options)
      : call_(call), options_(options), context_(object_context_of(call)), budget_(call) {
    context_.keyed = false;
  }

  async::Task<Status> fill(std::string after) {
    for (int pages = 0; pages < kPagesPassedMax; ++pages) {
      object::ListRequest request;
      request.bucket = call_.bucket_name;
      request.prefix = options_.prefix;
      request.delimiter = options_.delimiter;
      request.after = std::move(after);
      request.from = options_.start;
      request.keys_max = options_.most - entries_;
      CO_TRY_ASSIGN(const object::ListPage page,
                    co_await call_.service.store.list(std::move(request)));
      CO_TRY(co_await take(page));
      if (!cut_after_.empty()) {
        next_ = cut_after_;
        break;
      }
      next_ = page.truncated && !at_end_ ? page.next : std::string();
      if (next_.empty() || entries_ >= options_.most) break;
      after = next_;
    }
    co_return Status();
  }

  // Adds the managed folders in this page's range as prefixes.
  void add_folders(const std::string& after) {
    for (const ManagedFolder& folder : managed_folders_of(*call_.bucket.settings)) {
      const size_t slash = folder.name.find('/', options_.prefix.size());
      if (!folder.name.starts_with(options_.prefix) || slash == std::string::npos) continue;
      std::string prefix = folder.name.substr(0, slash + 1);
      if (prefix <= after || (!next_.empty() && prefix > next_) || !options_.takes(prefix))
        continue;
      prefixes_.push_back(std::move(prefix));
    }
    std::ranges::sort(prefixes_);
    prefixes_.erase(std::unique(prefixes_.begin(), prefixes_.end()), prefixes_.end());
  }

  std::string finish() {
    api::note_page(call_.fault_plan, entries_);
    JsonWriter out;
    size_t bytes = 256;
    for (const std::string& item : items_) bytes += item.size() + 1;
    out.reserve(bytes);
    write_page_head(out, next_.empty() ? std::string() : page_token(next_), prefixes_);
    if (!items_.empty()) {
      out.open_list("items");
      for (const std::string& item : items_) out.raw_item(item);
      out.close_list();
    }
    out.close();
    return std::move(out).take();
  }

 private:
  async::Task<Status> take(const object::ListPage& page) {
    for (const object::ListedObject& listed : page.objects) {
      if (is_past_end(listed.key)) break;
      if (!options_.glob.matches(listed.key)) continue;
      CO_TRY_ASSIGN(object::ObjectRecord record,
                    object::decode_object(listed.record, object::ObjectDepth::kSummary));
      co_await add(record.take_info(std::string(listed.key)));
      if (budget_.is_spent()) {
        cut_after_ = listed.key;
        break;
      }
    }
    for (const std::string& prefix : page.common_prefixes) {
      if (!cut_after_.empty() && prefix > cut_after_) break;
      CO_TRY_ASSIGN(const bool outside, co_await begins_past_end(prefix));
      if (outside) break;
      if (!options_.glob.matches(prefix)) continue;
      prefixes_.push_back(prefix);
      ++entries_;
      if (options_.trailing) CO_TRY(co_await add_trailing(prefix));
    }
    co_return Status();
  }

  async::Task<void> add(object::ObjectInfo info) {
    co_await budget_.learn(info);
    items_.push_back(visible_json(call_, info, context_, api::Seen::kListed));
    ++entries_;
  }

  bool is_past_end(std::string_view key) {
    if (options_.end.empty() || key < options_.end) return false;
    at_end_ = true;
    return true;
  }

  // A common prefix is listed only if one of its objects lies before the end offset.
  async::Task<Result<bool>> begins_past_end(const std::string& prefix) {
    if (is_past_end(prefix)) co_return true;
    if (options_.end.empty() || !options_.end.starts_with(prefix)) co_return false;
    object::ListRequest request;
    request.bucket = call_.bucket_name;
    request.prefix = prefix;
    request.from = options_.start;
    request.keys_max = 1;
    CO_TRY_ASSIGN(const object::ListPage page,
                  co_await call_.service.store.list(std::move(request)));
    co_return page.objects.empty() || is_past_end(page.objects.front().key);
  }

  async::Task<Status> add_trailing(const std::string& prefix) {
    object::VersionName name{call_.bucket_name, prefix, {}};
    const Result<object::ObjectInfo> info = co_await call_.service.store.describe(std::move(name));
    if (info.ok() && !info->delete_marker) co_await add(*info);
    if (!info.ok() && info.error().code != Code::kNotFound) co_return info.error();
    co_return Status();
  }

  const Call& call_;
  const ListOptions& options_;
  ObjectJsonContext context_;
  CrcBudget budget_;
  std::string cut_after_;  // the name at which the budget was spent
  std::vector<std::string> items_;
  std::vector<std::string> prefixes_;
  size_t entries_ = 0;
  bool at_end_ = false;
  std::string next_;
};

Response empty_page(std::string_view next) {
  JsonWriter out;
  write_page_head(out, page_token(next), {});
  out.close();
  return json_response(std::move(out).take());
}

}  // namespace

ResponseTask list_objects(const Call& call) {
  CO_TRY_ASSIGN(ListOptions options, parse_list_options(call.query));
  CO_TRY_ASSIGN(PageStart start, page_start(call.query));
  CO_TRY_ASSIGN(const bool versions, call.query.flag("versions"));
  CO_TRY_ASSIGN(const bool soft_deleted, call.query.flag("softDeleted"));
  CO_TRY_ASSIGN(const bool with_folders, call.query.flag("includeFoldersAsPrefixes"));
  const bool folders = with_folders && options.delimiter == "/";
  if (!call.query.get("filter").empty()) co_return not_implemented("A filter by object contexts");
  if (versions && soft_deleted) co_return invalid("Ask for versions or for softDeleted.");
  CO_TRY(require_of_bucket(call,
                           versions || soft_deleted ? "s3:ListBucketVersions" : "s3:ListBucket"));
  if (soft_deleted && options.trailing) {
    gateway::note_ignored(call.summary, gateway::ParameterLocation::kQuery,
                          "includeTrailingDelimiter");
  }
  if (folders && versions && !managed_folders_of(*call.bucket.settings).empty()) {
    gateway::note_ignored(call.summary, gateway::ParameterLocation::kQuery,
                          "includeFoldersAsPrefixes");
  }
  const uint64_t needed =
      options.most * kEntryBytes + (call.query.has("matchGlob") ? Glob::kMemoryBytesMax : 0);
  CO_TRY_ASSIGN(MemoryLease memory, co_await async::take_memory(call.service.memory, needed));
  object::ListRequest asked{call.bucket_name, options.prefix, options.delimiter, start.name,
                            options.most};
  CO_TRY_ASSIGN(const api::PagePlan plan,
                co_await api::plan_page(call.fault_plan, call.service.store, std::move(asked),
                                        !soft_deleted && start.version.empty()));
  options.most = plan.entries_max;
  if (!plan.gap.empty()) co_return empty_page(plan.gap);
  Response response;
  if (versions) {
    CO_TRY_ASSIGN(response, co_await list_all_versions(call, options, std::move(start)));
  } else if (soft_deleted) {
    CO_TRY_ASSIGN(response, co_await list_soft_deleted(call, options, std::move(start)));
  } else {
    ObjectsPage page(call, options);
    CO_TRY(co_await page.fill(start.name));
    if (folders) page.add_folders(start.name);
    response = json_response(page.finish());
  }
  response.memory = std::move(memory);
  co_return std::move(response);
}

}  // namespace strata::gcs
