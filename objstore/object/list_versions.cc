// list_versions: a page of a bucket's versions and delete markers, by key, the newest first.
#include <algorithm>

#include "common/base/error_values.h"
#include "objstore/object/listing_walk.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/records/version_id.h"
#include "objstore/object/store_impl.h"

namespace strata::object {
namespace {

// A concurrent delete can hide a version from both scans. The page is then reread, up to this
// limit, and the last attempt is returned as it is.
constexpr int kAttempts = 5;
constexpr size_t kRowsMin = 16;
constexpr size_t kRowsMax = 1000;

// A cursor over the rows of noncurrent versions. Each scan covers many keys, since most have none.
class OlderVersions {
 public:
  OlderVersions(store::Store& store, std::string to, size_t rows_wanted)
      : store_(store),
        to_(std::move(to)),
        rows_wanted_(std::clamp(rows_wanted, kRowsMin, kRowsMax)) {}

  // The next row from `from` on that begins with `head`, or null. Both ascend from call to call.
  // The row lives until the next call.
  async::Task<Result<store::Row*>> next(std::string head, std::string from) {
    for (;;) {
      while (at_ < batch_.size() && batch_[at_].key < from) ++at_;
      if (at_ < batch_.size()) {
        store::Row* const row = &batch_[at_];
        if (!row->key.starts_with(head)) co_return nullptr;
        ++at_;
        co_return row;
      }
      if (at_end_) co_return nullptr;
      CO_TRY(co_await fetch(from));
    }
  }

 private:
  async::Task<Status> fetch(const std::string& from) {
    store::ScanRequest request;
    request.from = batch_.empty() ? from : std::max(batch_.back().key + '\0', from);
    request.to = to_;
    request.rows_max = rows_wanted_;
    batch_.clear();
    at_ = 0;
    if (request.from < request.to) {
      CO_TRY_ASSIGN(batch_, co_await store_.scan(std::move(request)));
    }
    at_end_ = batch_.size() < rows_wanted_;
    co_return Status();
  }

  store::Store& store_;
  std::string to_;
  size_t rows_wanted_;
  std::vector<store::Row> batch_;
  size_t at_ = 0;
  bool at_end_ = false;
};

// One attempt at a page. The arguments outlive it.
class VersionsPage {
 public:
  // after: with the key marker, the stamp of the version to resume after.
  VersionsPage(store::Store& store, const ListVersionsRequest& request,
               std::optional<store::Sequence> after, size_t entries_max)
      : store_(store),
        request_(request),
        after_(after),
        entries_max_(entries_max),
        older_(store, rows::prefix_end(rows::versions_prefix(request.bucket)), entries_max + 1) {}

  async::Task<Result<ListVersionsPage>> read() {
    CO_TRY(co_await read_keys(keys_));
    for (const ListingWalk::Entry& key : keys_) {
      if (full()) break;
      if (!key.is_common_prefix) {
        CO_TRY(co_await add_key(key));
        continue;
      }
      last_key_ = key.name;
      last_version_.clear();
      page_.common_prefixes.push_back(key.name);
    }
    co_return std::move(page_);
  }

  // Whether the current versions are still those that were read first. Another process may have
  // deleted one in between, and made an older one current that neither scan then saw.
  async::Task<Result<bool>> is_as_it_was() {
    std::vector<ListingWalk::Entry> now;
    CO_TRY(co_await read_keys(now));
    co_return std::ranges::equal(now, keys_, [](const auto& one, const auto& other) {
      return one.name == other.name && one.row.sequence == other.row.sequence;
    });
  }

 private:
  // Called for each further entry: whether it would overflow the page.
  bool full() {
    if (page_.versions.size() + page_.common_prefixes.size() < entries_max_) return false;
    page_.truncated = true;
    page_.next_key_marker = last_key_;
    page_.next_version_id_marker = last_version_;
    return true;
  }

  // The keys and common prefixes of the page, and one more, from the rows of current versions.
  // These are all read before any noncurrent row: a version that is replaced meanwhile is then seen
  // by either scan, or by both.
  async::Task<Status> read_keys(std::vector<ListingWalk::Entry>& keys) {
    std::string from = listing_start(request_.prefix, request_.delimiter, request_.key_marker);
    if (after_ && from == request_.key_marker + '\x01') from = request_.key_marker;
    ListingWalk walk(store_, rows::objects_prefix(request_.bucket), request_.prefix,
                     request_.delimiter, from, entries_max_ + 1);
    // The key of the marker may have nothing left to list.
    const size_t keys_max = entries_max_ + (after_ ? 2 : 1);
    while (keys.size() < keys_max) {
      CO_TRY_ASSIGN(std::optional<ListingWalk::Entry> entry, co_await walk.next());
      if (!entry) break;
      keys.push_back(std::move(*entry));
    }
    co_return Status();
  }

  async::Task<Status> add_key(const ListingWalk::Entry& key) {
    CO_TRY_ASSIGN(ObjectRecord current, decode_object(key.row.value, ObjectDepth::kSummary));
    const store::Sequence newest = current.stamp;
    const bool goes_on = after_ && key.name == request_.key_marker;
    if (!goes_on || newest < *after_) add(key.name, std::move(current), true);
    const std::string head = rows::versions_prefix(request_.bucket, key.name);
    // Skip rows that are not older than `current`: those versions were deleted, or were current a
    // moment ago and are already listed.
    const store::Sequence before = goes_on ? std::min(newest, *after_) : newest;
    const std::string from = rows::version(request_.bucket, key.name, before) + '\0';
    for (;;) {
      CO_TRY_ASSIGN(const store::Row* const row, co_await older_.next(head, from));
      if (row == nullptr) break;
      CO_TRY_ASSIGN(ObjectRecord record, decode_object(row->value, ObjectDepth::kSummary));
      if (full()) co_return Status();
      add(key.name, std::move(record), false);
    }
    // A key's only version has no place to lose, so its marker is its plain id, as on S3.
    if (last_key_ == key.name && page_.versions.back().latest) {
      last_version_ = page_.versions.back().info.version_id;
    }
    co_return Status();
  }

  void add(const std::string& key, ObjectRecord record, bool latest) {
    last_key_ = key;
    last_version_ = version_marker(record.version_id, record.stamp);
    page_.versions.push_back({record.take_info(key), latest});
  }

  store::Store& store_;
  const ListVersionsRequest& request_;
  const std::optional<store::Sequence> after_;
  const size_t entries_max_;
  OlderVersions older_;
  std::vector<ListingWalk::Entry> keys_;
  ListVersionsPage page_;
  std::string last_key_;
  std::string last_version_;
};

}  // namespace

async::Task<Result<std::optional<store::Sequence>>> ObjectStore::Impl::stamp_of_marker(
    const ListVersionsRequest& request) {
  using Stamp = std::optional<store::Sequence>;
  if (request.version_id_marker.empty()) co_return Stamp();
  if (request.key_marker.empty()) {
    co_return Error(Code::kInvalidArgument,
                    "A version-id marker cannot be specified without a key marker.")
        .with(error_value::kParameter, "version-id-marker");
  }
  if (request.version_id_marker != kNullVersion) {
    const Stamp stamp = stamp_of_version_marker(request.version_id_marker);
    if (!stamp) co_return invalid_version_id();
    co_return stamp;
  }
  CO_TRY(check_key(request.key_marker));
  CO_TRY_ASSIGN(const MaybeRecord current,
                co_await read_current(request.bucket, request.key_marker));
  if (!current) co_return Stamp();
  co_return current->version_id == kNullVersion ? current->stamp : current->marks.null_stamp;
}

async::Task<Result<ListVersionsPage>> ObjectStore::list_versions(ListVersionsRequest request) {
  Impl& impl = *impl_;
  CO_TRY_ASSIGN(const BucketInfo bucket, co_await impl.buckets.find(request.bucket));
  const bool has_versions = versioning_of(bucket) != Versioning::kNever;
  const KeyRange keys{request.prefix, true};
  const auto read = [&] { return impl.list_versions(request, has_versions); };
  Result<ListVersionsPage> page = co_await impl.buckets.read_settled(request.bucket, keys, read);
  co_return std::move(page);
}

async::Task<Result<ListVersionsPage>> ObjectStore::Impl::list_versions(
    const ListVersionsRequest& request, bool has_versions) {
  CO_TRY_ASSIGN(const std::optional<store::Sequence> after, co_await stamp_of_marker(request));
  const size_t entries_max = std::min(request.versions_max, kListKeysMax);
  if (entries_max == 0) co_return ListVersionsPage();
  for (int attempt = 1;; ++attempt) {
    const uint64_t started = promotions_started.load();
    const bool quiet = promotions_ended.load() == started;
    VersionsPage attempted(store, request, after, entries_max);
    CO_TRY_ASSIGN(ListVersionsPage page, co_await attempted.read());
    bool as_it_was = quiet && promotions_started.load() == started;
    if (as_it_was && has_versions && store.coordinator() != nullptr) {
      CO_TRY_ASSIGN(as_it_was, co_await attempted.is_as_it_was());
    }
    if (as_it_was || attempt == kAttempts) co_return std::move(page);
  }
}

}  // namespace strata::object
