// Keeps a blob that several versions of a key share until the last of them is removed.
#include <algorithm>
#include <array>
#include <set>
#include <string_view>

#include "objstore/object/records/row_keys.h"
#include "objstore/object/store_impl.h"

namespace strata::object {

namespace {

constexpr size_t kRowsAtOnce = 1000;

// Collects the blobs referenced by the rows that remain after the mutation.
class References {
 public:
  explicit References(store::Mutation& mutation) : mutation_(mutation) {
    for (const std::string& row : mutation.deletes) changed_.insert(row);
    for (const store::Mutation::Put& put : mutation.puts) changed_.insert(put.key);
  }

  Status add(std::string_view record) {
    TRY_ASSIGN(const ObjectRecord object, decode_object(record));
    for (const store::BlobRef& blob : object.blobs()) needed_.insert(blob.id);
    return {};
  }
  Status add_unchanged(const store::Row& row) {
    if (changed_.contains(row.key)) return {};
    mutation_.seen.push_back({row.key, row});
    return add(row.value);
  }
  Status add_new() {
    for (const store::Mutation::Put& put : mutation_.puts) {
      const std::optional<rows::RowName> name = rows::parse(put.key);
      if (name && name->holds_object()) TRY(add(put.value));
    }
    return {};
  }
  void thin_out() {
    std::vector<store::BlobRef>& drops = mutation_.drops;
    std::sort(drops.begin(), drops.end());
    drops.erase(std::unique(drops.begin(), drops.end()), drops.end());
    std::erase_if(drops, [this](const store::BlobRef& blob) { return needed_.contains(blob.id); });
  }

 private:
  store::Mutation& mutation_;
  std::set<std::string, std::less<>> changed_;
  std::set<store::BlobId> needed_;
};

}  // namespace

async::Task<Status> keep_shared(store::Store& store, std::string bucket, std::string key,
                                store::Mutation& mutation) {
  if (mutation.drops.empty()) co_return Status();
  References references(mutation);
  CO_TRY(references.add_new());
  std::string current = rows::object(bucket, key);
  std::string placement = mutation.placement;
  CO_TRY_ASSIGN(const std::optional<store::Row> row,
                co_await store.get(std::move(placement), std::move(current)));
  if (row) CO_TRY(references.add_unchanged(*row));
  std::array<std::string, 3> heads = {rows::versions_prefix(bucket, key),
                                      rows::snapshots_prefix(bucket, key),
                                      rows::soft_deleted_prefix(bucket, key)};
  for (std::string& head : heads) {
    const std::string end = rows::prefix_end(head);
    for (bool more = true; more;) {
      store::ScanRequest request{head, end, kRowsAtOnce, mutation.placement};
      CO_TRY_ASSIGN(const std::vector<store::Row> found, co_await store.scan(std::move(request)));
      for (const store::Row& older : found) CO_TRY(references.add_unchanged(older));
      more = found.size() == kRowsAtOnce;
      if (more) head = found.back().key + '\0';
    }
  }
  references.thin_out();
  co_return Status();
}

async::Task<Result<size_t>> ObjectStore::Impl::remove_snapshots(const std::string& bucket,
                                                                const std::string& key,
                                                                store::Mutation& mutation) {
  CO_TRY_ASSIGN(const std::vector<store::Row> found, co_await snapshot_rows(store, bucket, key));
  for (const store::Row& row : found) {
    CO_TRY_ASSIGN(const ObjectRecord record, decode_object(row.value));
    for (const store::BlobRef& blob : record.blobs()) mutation.drops.push_back(blob);
    mutation.deletes.push_back(row.key);
  }
  CO_TRY(co_await keep_shared(store, bucket, key, mutation));
  co_return found.size();
}

}  // namespace strata::object
