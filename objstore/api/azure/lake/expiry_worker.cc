// Pages through the watched containers and deletes their expired files.
#include "objstore/api/azure/lake/expiry_worker.h"

#include <algorithm>
#include <utility>

#include "common/base/log.h"
#include "objstore/api/azure/call/container_state.h"
#include "objstore/object/records/record_format.h"

namespace strata::azure {

namespace {

constexpr size_t kExpiryStepFiles = 500;
constexpr uint64_t kExpiryRowCostBytes = 1024;
// The pause after a pass grows with its size, which bounds the worker's share of the server.
constexpr Duration kExpiryWaitPerFile = std::chrono::milliseconds(5);
constexpr Duration kExpiryWaitMin = std::chrono::seconds(10);
constexpr Duration kExpiryWaitMax = std::chrono::hours(1);

bool has_expired(const object::Extras& extras, io::WallTime now) {
  const Result<BlobState> state = decode_state(extras.azure);
  return state.ok() && state->expires && *state->expires <= now;
}

}  // namespace

async::Task<Status> ExpiryWorker::begin_pass() {
  CO_TRY_ASSIGN(const std::vector<object::BucketInfo> buckets, co_await store_.list_buckets());
  for (const object::BucketInfo& bucket : buckets) {
    const Result<ContainerState> state = decode_container(*bucket.settings);
    if (state.ok() && state->files_expire) buckets_.push_back(bucket.name);
  }
  pass_.unit = "files";
  pass_.done = pass_.findings = 0;
  pass_.pass_started_ms = clock_.wall_now().time_since_epoch().count();
  co_return Status();
}

async::Task<Status> ExpiryWorker::remove_if_expired(const object::ListedObject& listed) {
  CO_TRY_ASSIGN(const object::ObjectRecord record,
                object::decode_object(listed.record, object::ObjectDepth::kSummary));
  const io::WallTime now = clock_.wall_now();
  if (!has_expired(record.extras, now)) co_return Status();
  object::RemoveRequest remove;
  remove.bucket = buckets_.back();
  remove.key = listed.key;
  remove.cause = object::lifecycle_cause();
  remove.discards_blocks = true;
  remove.conditions.decide = [now](const object::ObjectInfo* current, object::Extras&) -> Status {
    if (current != nullptr && has_expired(current->extras, now)) return {};
    return Error(Code::kConflict, "the file was replaced, or given another expiry time");
  };
  const Result<object::Removal> removed = co_await store_.remove(std::move(remove));
  if (removed.ok()) {
    log::info("azure.file_expired", {{"bucket", buckets_.back()}, {"key", listed.key}});
    ++pass_.findings;
    co_return Status();
  }
  // A lost race, an object lock or a full event backlog does not fail the pass.
  const Error& error = removed.error();
  const bool passed_over = error.code == Code::kConflict || error.code == Code::kNotFound ||
                           error.code == Code::kPermissionDenied ||
                           error.reason == object::reason::kEventBacklog;
  co_return passed_over ? Status() : Status(error);
}

async::Task<Result<worker::Step>> ExpiryWorker::take_step() {
  if (buckets_.empty()) CO_TRY(co_await begin_pass());
  if (buckets_.empty()) co_return worker::Step();
  object::ListRequest list{buckets_.back(), "", "", after_, kExpiryStepFiles};
  Result<object::ListPage> page = co_await store_.list(std::move(list));
  if (!page.ok() && page.error().code != Code::kNotFound) co_return page.error();
  if (!page.ok()) page = object::ListPage();  // the bucket was deleted meanwhile
  for (const object::ListedObject& listed : page->objects) {
    CO_TRY(co_await remove_if_expired(listed));
  }
  pass_.done += page->objects.size();
  after_ = page->truncated ? page->next : std::string();
  if (!page->truncated) buckets_.pop_back();
  co_return worker::Step{.bytes = page->objects.size() * kExpiryRowCostBytes,
                         .more = !buckets_.empty()};
}

Result<worker::Step> ExpiryWorker::step() {
  TRY_ASSIGN(worker::Step taken, run_(take_step()));
  if (!taken.more) {
    pass_.total = pass_.done;
    pass_.pass_finished_ms = clock_.wall_now().time_since_epoch().count();
    taken.wait = std::clamp<Duration>(kExpiryWaitPerFile * static_cast<int64_t>(pass_.done),
                                      kExpiryWaitMin, kExpiryWaitMax);
  }
  const MutexLock lock(mutex_);
  shown_ = pass_;
  return taken;
}

worker::Progress ExpiryWorker::progress() const {
  const MutexLock lock(mutex_);
  return shown_;
}

}  // namespace strata::azure
