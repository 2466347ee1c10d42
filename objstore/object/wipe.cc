// Removes everything from a store that no other process changes, in a few large commits.
#include "objstore/object/wipe.h"

#include <array>
#include <map>

#include "objstore/object/store_impl.h"

namespace strata::object {
namespace {

// Limit per commit; a single row may exceed it.
constexpr size_t kWipeNamesMax = 8192;
constexpr size_t kWipePageRows = 2000;

// Row key ranges, ordered so that an interrupted wipe leaves no orphans: older versions are deleted
// before current ones, buckets last. The "i" rows belong to the IAM directory, "q" to queues.
constexpr auto kWipeRanges = std::to_array<std::pair<const char*, const char*>>(
    {{"p", "q"}, {"r", ""}, {"j", "p"}, {"c", "i"}, {"b", "c"}});

async::Task<Status> wipe_range(store::Store& store, store::ScanRequest scan,
                               const WipeRequest& request) {
  std::map<std::string, store::Mutation> groups;
  for (bool more = true; more;) {
    CO_TRY_ASSIGN(const std::vector<store::Row> page, co_await store.scan(scan));
    more = page.size() == scan.rows_max;
    if (more) scan.from = page.back().key + '\0';
    for (const store::Row& row : page) {
      const std::optional<rows::RowName> name = rows::parse(row.key);
      if (!name || request.keeps(*name)) continue;
      std::string placement = rows::placement_of(*name);
      // An undecodable record is deleted too; the scrub finds its blobs.
      std::vector<store::BlobRef> blobs;
      if (auto found = blobs_in_row(row.key, row.value); found.ok()) blobs = std::move(*found);
      store::Mutation& group = groups[request.group_of(placement)];
      const size_t names = group.deletes.size() + group.drops.size();
      if (names != 0 && names + blobs.size() >= kWipeNamesMax) {
        store::Mutation full = std::exchange(group, store::Mutation());
        CO_TRY(co_await commit_without_event(store, std::move(full)));
      }
      group.placement = std::move(placement);
      group.deletes.push_back(row.key);
      group.drops.insert(group.drops.end(), blobs.begin(), blobs.end());
    }
  }
  for (auto& group : groups) CO_TRY(co_await commit_without_event(store, std::move(group.second)));
  co_return Status();
}

}  // namespace

async::Task<Status> Buckets::wipe(const WipeRequest& request) {
  if (store_.coordinator() != nullptr) {
    co_return Error(Code::kUnsupported, "a store that other servers may share is never wiped");
  }
  // No other task holds two stripes, so taking all of them in turn cannot deadlock.
  const AsyncSharedMutex::Guard administration = co_await administration_.lock_exclusive();
  std::vector<AsyncSharedMutex::Guard> guards;
  for (AsyncSharedMutex& stripe : locks_.all()) {
    AsyncSharedMutex::Guard guard = co_await stripe.lock_exclusive();
    guards.push_back(std::move(guard));
  }
  count_.reset();
  for (const std::string& name : known_names()) forget(name);
  if (request.replace) {
    Status replaced = co_await request.replace();
    co_return replaced;
  }
  for (const auto& range : kWipeRanges) {
    store::ScanRequest scan{.from = range.first, .to = range.second, .rows_max = kWipePageRows};
    CO_TRY(co_await wipe_range(store_, std::move(scan), request));
  }
  co_return Status();
}

async::Task<Status> ObjectStore::wipe(const WipeRequest& request) {
  return impl_->buckets.wipe(request);
}

}  // namespace strata::object
