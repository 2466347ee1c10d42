// Finds the inventories that are due, and gives each its next date.
#include "objstore/api/s3/delivery/inventory_worker.h"

#include <algorithm>

#include "common/base/log.h"
#include "objstore/object/bucket_config/inert.h"

namespace strata::s3 {
namespace {

constexpr int kInventoryPassesPerDay = 24;
constexpr Duration kInventoryWaitMin = std::chrono::milliseconds(500);
constexpr uint64_t kInventoryRowCostBytes = 1024;
constexpr size_t kDueReportsMax = 1000;  // buckets beyond that are found by the next search

Result<bucket_config::InertSet> kept_configurations(const object::BucketSettings& settings) {
  return bucket_config::InertSet::parse(settings.find(object::BucketSetting::kInert),
                                        object::kBucketSettingBytesMax);
}

// Null unless that inventory is due.
const codec::XmlElement* due_inventory(const bucket_config::InertSet& set, std::string_view id,
                                       io::WallTime now) {
  const codec::XmlElement* const found = set.find(bucket_config::inert_kind("inventory"), id);
  return found != nullptr && bucket_config::is_report_due(*found, now) ? found : nullptr;
}

}  // namespace

async::Task<Status> InventoryWorker::find_due() {
  CO_TRY_ASSIGN(const std::vector<object::BucketInfo> buckets,
                co_await service_.store.list_buckets());
  const io::WallTime now = service_.clock.wall_now();
  for (const object::BucketInfo& bucket : buckets) {
    if (due_.size() >= kDueReportsMax) break;
    CO_TRY_ASSIGN(const bucket_config::InertSet set, kept_configurations(*bucket.settings));
    for (const codec::XmlElement& one : set.all()) {
      if (!bucket_config::is_report_due(one, now)) continue;
      due_.push_back({bucket.name, std::string(one.child_text("Id"))});
    }
  }
  co_return Status();
}

async::Task<Status> InventoryWorker::continue_report() {
  if (!report_) {
    CO_TRY_ASSIGN(api::Bucket source, co_await service_.find_bucket(due_.back().bucket));
    CO_TRY_ASSIGN(const bucket_config::InertSet set, kept_configurations(*source.info.settings));
    const auto* const found = due_inventory(set, due_.back().id, service_.clock.wall_now());
    if (found == nullptr) co_return Status();
    report_.emplace(service_, random_, std::move(source), bucket_config::inventory_of(*found));
  }
  InventoryReport& report = *report_;
  CO_TRY_ASSIGN(const size_t versions, co_await report.step());
  pass_.done += versions;
  if (report.is_complete()) report_.reset();
  co_return Status();
}

async::Task<Status> InventoryWorker::reschedule(DueReport done) {
  object::BucketEdit edit = [this, &done](const object::BucketInfo&,
                                          object::BucketSettings& settings) -> Status {
    const io::WallTime now = service_.clock.wall_now();
    TRY_ASSIGN(bucket_config::InertSet set, kept_configurations(settings));
    const codec::XmlElement* const found = due_inventory(set, done.id, now);
    if (found == nullptr) return {};
    codec::XmlElement next = *found;
    bucket_config::schedule_next_report(next, now, service_.lifecycle_day);
    TRY(set.put(std::move(next)));
    std::string document = set.render();
    if (document.size() > object::kBucketSettingBytesMax)
      return bucket_config::too_many_configurations();
    settings.set(object::BucketSetting::kInert, std::move(document));
    return {};
  };
  const Status edited = co_await service_.store.edit_bucket(done.bucket, std::move(edit));
  co_return !edited.ok() && edited.error().code == Code::kNotFound ? Status() : edited;
}

async::Task<Result<worker::Step>> InventoryWorker::take_step() {
  const std::string all;
  const async::KeyMutex::Guard guard = co_await stepping_.lock(all);
  const int64_t now_ms = service_.clock.wall_now().time_since_epoch().count();
  if (pass_.pass_started_ms == 0) pass_.pass_started_ms = now_ms;
  pass_.unit = "versions";
  if (due_.empty()) CO_TRY(co_await find_due());
  if (due_.empty()) {
    pass_.total = pass_.done;
    pass_.pass_finished_ms = now_ms;
    const MutexLock lock(mutex_);
    shown_ = std::exchange(pass_, {});
    co_return worker::Step{.wait = std::max<Duration>(
                               service_.lifecycle_day / kInventoryPassesPerDay, kInventoryWaitMin)};
  }
  const uint64_t before = pass_.done;
  const Status went = co_await continue_report();
  if (!went.ok() || !report_) {
    report_.reset();
    DueReport ended = std::move(due_.back());
    due_.pop_back();
    if (!went.ok()) {
      if (!is_lasting_failure(went.error())) co_return went.error();
      ++pass_.findings;
      pass_.note = went.error().to_string();
      log::warning("inventory.failed",
                   {{"bucket", ended.bucket}, {"id", ended.id}, {"error", pass_.note}});
    }
    CO_TRY(co_await reschedule(std::move(ended)));
  }
  co_return worker::Step{.bytes = (pass_.done - before) * kInventoryRowCostBytes, .more = true};
}

async::Task<Status> InventoryWorker::discard() {
  const std::string all;
  const async::KeyMutex::Guard guard = co_await stepping_.lock(all);
  report_.reset();
  due_.clear();
  co_return Status();
}

worker::Progress InventoryWorker::progress() const {
  const MutexLock lock(mutex_);
  return shown_;
}

}  // namespace strata::s3
