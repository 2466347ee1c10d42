// The part of PendingEvents that moves refused events to rows that are sorted by key.
#include "common/runtime/async/when_all.h"
#include "objstore/object/records/event_record.h"
#include "objstore/services/events/pending_events.h"

namespace strata::events {

namespace rows = object::rows;

namespace {

// The store would let a commit without a blob use up the reserve of a full disk.
async::Task<Status> check_space_to_park(store::Store& store, std::string placement) {
  const auto space = co_await store.create_blob(placement, placement.size());
  if (!space.ok() && space.error().code == Code::kNoSpace) co_return space.error();
  co_return Status();
}

}  // namespace

async::Task<Status> PendingEvents::park_key(const std::string& target, ParkReasons reasons) {
  store::Mutation mutation;
  mutation.placement = key_of_row(reasons.begin()->first);
  std::string bucket;
  for (const auto& one : reasons) {
    const std::optional<rows::RowName> name = rows::parse(one.first);
    if (!name) co_return Error(Code::kCorrupt, "a row among the events has no event's name");
    bucket = name->bucket;
    CO_TRY_ASSIGN(std::optional<store::Row> row,
                  co_await store_.get(mutation.placement, one.first));
    if (!row) continue;
    object::ParkedRecord record{one.second, row->value};
    if (name->parked) {
      const Result<object::ParkedRecord> before = object::decode_parked(row->value);
      if (!before.ok() || before->reason == record.reason) continue;
      record.event = before->event;
    } else {
      mutation.deletes.push_back(one.first);
    }
    mutation.puts.push_back({rows::parked_event(target, name->stamp.value(), bucket, name->key),
                             object::encode_parked(record)});
    mutation.seen.push_back({one.first, std::move(row)});
  }
  if (mutation.puts.empty()) co_return Status();
  const size_t moved = mutation.deletes.size();
  if (moved != 0) CO_TRY(co_await check_space_to_park(store_, mutation.placement));
  // The bucket is listed first, because a commit that fails may still take effect.
  outbox_.add_parked(target, bucket, 0, 0);
  const Result<store::Sequence> done = co_await store_.commit(std::move(mutation));
  if (moved == 0) co_return Status();  // an outdated reason does no harm
  if (!done.ok()) {
    if (object::may_be_applied(done.error())) outbox_.request_recount();
    co_return done.error();
  }
  outbox_.add_parked(target, bucket, moved, moved);
  co_return Status();
}

async::Task<Status> PendingEvents::park(const std::string& target, const ParkReasons& reasons) {
  std::map<std::string, ParkReasons> keys;
  for (const auto& one : reasons) keys[key_of_row(one.first)].insert(one);
  while (!keys.empty()) {
    const async::KeyMutex::Guard guard = co_await locks_.lock(target);
    std::vector<async::Task<Status>> commits;
    while (!keys.empty() && commits.size() < kCallsAtOnce) {
      commits.push_back(park_key(target, std::move(keys.extract(keys.begin()).mapped())));
    }
    const std::vector<Status> outcomes = co_await async::when_all(std::move(commits));
    for (const Status& outcome : outcomes) CO_TRY(outcome);
  }
  co_return Status();
}

async::Task<Status> PendingEvents::park_new(object::Notice notice, std::string reason) {
  const std::string& target = notice.subscription.target;
  const object::Event& event = notice.event;
  if (outbox_.backlog(target).parked >= outbox_.limit()) {
    co_return Error(Code::kBusy, "too many events are parked");
  }
  const std::string value = object::encode_event(event, notice.subscription, 0);
  store::Mutation mutation;
  mutation.placement = key_of_notice(notice);
  CO_TRY(co_await check_space_to_park(store_, mutation.placement));
  mutation.puts.push_back({rows::parked_event(target, 0, event.bucket, event.object.key),
                           object::encode_parked({reason, value})});
  CO_TRY(co_await store_.commit(std::move(mutation)));
  outbox_.add_parked(target, event.bucket, 1, 0);
  co_return Status();
}

async::Task<Result<std::set<std::string>>> PendingEvents::parked_keys(
    const std::string& target, const std::vector<object::Notice>& notices) {
  using Page = Result<std::vector<store::Row>>;
  const object::Outbox::ParkedBuckets known = outbox_.parked(target);
  bool any_bucket = false;
  if (!notices.empty() && (!counted_ || store_.coordinator() != nullptr)) {
    // The outbox does not know what a peer has just parked.
    store::ScanRequest scan = rows::with_prefix(rows::parked_prefix(target), 1);
    CO_TRY_ASSIGN(const std::vector<store::Row> first, co_await store_.scan(std::move(scan)));
    any_bucket = !first.empty();
  }
  std::map<std::string, std::string> prefixes;  // by placement
  for (const object::Notice& notice : notices) {
    const object::Event& event = notice.event;
    if (!any_bucket && !known.contains(event.bucket)) continue;
    prefixes[key_of_notice(notice)] = rows::parked_prefix(target, event.bucket, event.object.key);
  }
  std::set<std::string> found;
  for (auto next = prefixes.begin(); next != prefixes.end();) {
    std::vector<async::Task<Page>> scans;
    for (; next != prefixes.end() && scans.size() < kCallsAtOnce; ++next) {
      scans.push_back(store_.scan(rows::with_prefix(next->second, 1, next->first)));
    }
    const std::vector<Page> pages = co_await async::when_all(std::move(scans));
    for (const Page& page : pages) {
      if (!page.ok()) co_return page.error();
      if (!page->empty()) found.insert(key_of_row(page->front().key));
    }
  }
  co_return std::move(found);
}

}  // namespace strata::events
