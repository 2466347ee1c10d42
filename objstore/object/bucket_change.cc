// The lease, marker row and broadcast that protect a bucket change from peers.
#include "objstore/object/bucket_change.h"

#include <fmt/format.h>

#include <utility>

#include "common/base/log.h"
#include "common/runtime/async/event_loop.h"
#include "objstore/object/object_change.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/store/lease_wait.h"

namespace strata::object {
namespace {

constexpr std::string_view kLeaseName = "buckets";
constexpr Duration kPeerCheckInterval = std::chrono::seconds(2);

Error others_too_long() {
  return {Code::kBusy, "another server has been changing buckets for too long; try again"};
}

}  // namespace

async::Task<Result<BucketChange>> BucketChange::begin_new(store::Store& store) {
  BucketChange change(store);
  CO_TRY_ASSIGN(change.lease_,
                co_await store::wait_for_lease(store.peers(), std::string(kLeaseName)));
  co_return std::move(change);
}

async::Task<Result<BucketChange>> BucketChange::begin(store::Store& store, std::string bucket) {
  CO_TRY_ASSIGN(BucketChange change, co_await begin_new(store));
  if (!change.lease_) co_return std::move(change);
  change.bucket_ = std::move(bucket);
  change.mark_.key = rows::bucket_change(change.bucket_);
  // The value is unique, so that the end of another change is not mistaken for this one's.
  change.mark_.value = fmt::format("{}", store.next_stamp().value());
  store::Mutation mutation;
  mutation.placement = change.bucket_;
  mutation.puts.push_back({change.mark_.key, change.mark_.value});
  CO_TRY_ASSIGN(change.mark_.sequence, co_await commit_without_event(store, std::move(mutation)));
  std::string topic(kBucketTopic);
  std::string text = change.bucket_;
  const Status notified = co_await store.peers().call(std::move(topic), std::move(text));
  if (!notified.ok()) {
    co_await change.cancel();
    co_return notified.error();
  }
  co_return std::move(change);
}

void BucketChange::end_with(store::Mutation& mutation) const {
  if (bucket_.empty()) return;
  mutation.seen.push_back({mark_.key, mark_});
  mutation.deletes.push_back(mark_.key);
}

async::Task<void> BucketChange::cancel() {
  if (bucket_.empty()) co_return;
  store::Mutation mutation;
  mutation.placement = bucket_;
  end_with(mutation);
  const Result<store::Sequence> ended = co_await commit_without_event(*store_, std::move(mutation));
  // On failure, a server that waits for the bucket removes the marker.
  if (!ended.ok() && ended.error().reason != store::kReasonRaced) {
    log::warning("bucket.change", {{"bucket", bucket_}, {"error", ended.error().to_string()}});
  }
}

ChangeWait::ChangeWait(store::Store& store, std::string bucket)
    : store_(store),
      bucket_(std::move(bucket)),
      end_(Deadline::after(store::kLeaseWaitMax)),
      next_peer_check_(Deadline::after(kPeerCheckInterval)),
      pauses_(store::kLeasePauses) {}

async::Task<Status> ChangeWait::next() {
  if (end_.passed(std::chrono::steady_clock::now())) co_return others_too_long();
  co_await async::sleep_until(Deadline::after(pauses_.next()));
  if (!next_peer_check_.passed(std::chrono::steady_clock::now())) co_return Status();
  next_peer_check_ = Deadline::after(kPeerCheckInterval);
  std::string name(kLeaseName);
  const Result<std::unique_ptr<store::Lease>> lease =
      co_await store_.peers().lease(std::move(name));
  // A live server holds the lease throughout its change.
  if (!lease.ok()) co_return Status();
  store::Mutation mutation;
  mutation.placement = bucket_;
  mutation.deletes.push_back(rows::bucket_change(bucket_));
  CO_TRY(co_await commit_without_event(store_, std::move(mutation)));
  co_return Status();
}

async::Task<Status> check_no_change(store::Store& store, std::string bucket) {
  if (store.coordinator() == nullptr) co_return Status();
  std::string row_key = rows::bucket_change(bucket);
  CO_TRY_ASSIGN(const std::optional<store::Row> row,
                co_await store.get(std::move(bucket), std::move(row_key)));
  if (!row) co_return Status();
  co_return Error(Code::kBusy, kReasonBucketChanging, "another server is changing the bucket");
}

}  // namespace strata::object
