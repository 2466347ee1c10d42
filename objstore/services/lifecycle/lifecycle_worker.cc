// The lifecycle pass over each bucket's versions, uploads and soft-deleted versions.
#include "objstore/services/lifecycle/lifecycle_worker.h"

#include <algorithm>

#include "common/base/log.h"
#include "objstore/object/replication_marks.h"
#include "objstore/services/lifecycle/all_versions.h"

namespace strata::lifecycle {
namespace {

using bucket_config::DueAction;
using object::BucketSetting;

constexpr size_t kStepEntries = 500;
// The I/O cost charged for examining one version's or upload's row.
constexpr uint64_t kRowCostBytes = 1024;
// Passes per day, so that actions run soon after they fall due.
constexpr int kPassesPerDay = 24;
constexpr Duration kWaitMin = std::chrono::milliseconds(500);
constexpr Duration kWaitMax = std::chrono::hours(1);

std::string_view action_name(DueAction action) noexcept {
  switch (action) {
    case DueAction::kExpire:
      return "expire";
    case DueAction::kRemoveMarker:
      return "remove marker";
    case DueAction::kDelete:
      return "delete version";
    case DueAction::kDeleteAll:
      return "delete all versions";
    case DueAction::kTransition:
      return "transition";
    case DueAction::kNothing:
      break;
  }
  return "nothing";
}

// A lost race, an object lock or a full event backlog does not fail the pass.
bool is_passed_over(const Error& error) noexcept {
  return error.code == Code::kNotFound || error.code == Code::kPreconditionFailed ||
         error.code == Code::kConflict || error.code == Code::kPermissionDenied ||
         error.code == Code::kInvalidArgument || error.reason == object::reason::kEventBacklog;
}

bool wants_restore_events(const object::BucketInfo& bucket) {
  return bucket.subscriptions && std::ranges::any_of(*bucket.subscriptions, [](const auto& one) {
           return one.kinds.has(object::EventKind::kRestoreCompleted) ||
                  one.kinds.has(object::EventKind::kRestoreExpired);
         });
}

// Restores complete and expire by the clock alone. Recording that in the version raises the event.
async::Task<Status> record_restore(object::ObjectStore& store, object::VersionName name,
                                   object::Restore seen, object::EventKind kind) {
  object::UpdateRequest update;
  update.name = std::move(name);
  update.cause = object::lifecycle_cause();
  update.event = kind;
  update.unseen = update.from_archive = true;
  update.edit = [seen, kind](object::Attributes&, object::Extras& extras) -> Status {
    if (extras.restore != seen) return Error(Code::kConflict, "it was restored again");
    extras.restore->ready = object::kRestoreAnnounced;
    if (kind == object::EventKind::kRestoreExpired) extras.restore.reset();
    return {};
  };
  const Result<object::ObjectInfo> recorded = co_await store.update(std::move(update));
  co_return recorded.ok() || is_passed_over(recorded.error()) ? Status() : Status(recorded.error());
}

// The version outlives the task.
async::Task<Status> raise_restore_events(object::ObjectStore& store, std::string bucket,
                                         const object::ObjectInfo& info, object::WallTime now) {
  object::Restore restore = *info.extras.restore;
  if (restore.kind != object::RestoreKind::kTemporaryCopy || now < restore.ready)
    co_return Status();
  const object::VersionName name{std::move(bucket), info.key, info.version_id};
  if (restore.ready != object::kRestoreAnnounced) {
    CO_TRY(co_await record_restore(store, name, restore, object::EventKind::kRestoreCompleted));
    restore.ready = object::kRestoreAnnounced;
  }
  if (now >= restore.until) {
    CO_TRY(co_await record_restore(store, name, restore, object::EventKind::kRestoreExpired));
  }
  co_return Status();
}

// Preconditions that match only the evaluated version, which may have been replaced since.
object::Conditions same_version(const object::ObjectInfo& info) {
  object::Conditions conditions;
  conditions.if_match = "\"" + info.etag + "\"";
  conditions.if_match_modified = info.modified;
  conditions.if_match_size_bytes = info.size_bytes;
  return conditions;
}

// By now the id "null" may name a newer object, and the tags that a rule matched may be gone.
void require_unchanged(const object::ObjectInfo& info, object::Conditions& conditions) {
  // Zero stands for a delete marker.
  conditions.if_generation = info.delete_marker ? 0 : info.generation;
  conditions.if_metageneration = info.delete_marker ? 0 : info.metageneration;
}

}  // namespace

LifecycleWorker::LifecycleWorker(object::ObjectStore& store, const io::Clock& clock,
                                 bucket_config::DayLength day, RunOnLoop run)
    : store_(store), clock_(clock), day_(day), run_(std::move(run)) {}

void LifecycleWorker::begin_pass() {
  in_pass_ = true;
  phase_ = Phase::kBetweenBuckets;
  bucket_.clear();
  const MutexLock lock(mutex_);
  shown_.done = 0;
  shown_.unit = "versions";
  shown_.findings = 0;
  shown_.pass_started_ms = clock_.wall_now().time_since_epoch().count();
}

worker::Step LifecycleWorker::end_pass() {
  in_pass_ = false;
  const MutexLock lock(mutex_);
  shown_.total = shown_.done;
  shown_.pass_finished_ms = clock_.wall_now().time_since_epoch().count();
  const Duration wait = std::clamp<Duration>(day_ / kPassesPerDay, kWaitMin, kWaitMax);
  return worker::Step{.bytes = 0, .more = false, .wait = wait};
}

bool LifecycleWorker::take_configuration(const object::BucketInfo& bucket) {
  settings_ = bucket.settings;
  configuration_ = {};
  conditions_ = {};
  const auto take = [&bucket](auto parsed, auto& into) {
    if (parsed.ok()) {
      into = std::move(*parsed);
    } else {
      log::error("lifecycle.unreadable",
                 {{"bucket", bucket.name}, {"error", parsed.error().to_string()}});
    }
  };
  if (const std::string* const text = bucket.settings->find(BucketSetting::kLifecycle)) {
    take(bucket_config::parse_lifecycle(*text, 0), configuration_);
  }
  if (const std::string* const text = bucket.settings->find(BucketSetting::kLifecycleConditions)) {
    take(bucket_config::parse_conditions(*text), conditions_);
  }
  restores_ = wants_restore_events(bucket);
  return restores_ || !configuration_.rules.empty() || !conditions_.rules.empty();
}

async::Task<Status> LifecycleWorker::follow_configuration() {
  CO_TRY_ASSIGN(const object::BucketInfo bucket, co_await store_.bucket(bucket_));
  if (bucket.settings != settings_) (void)take_configuration(bucket);
  co_return Status();
}

bucket_config::Due LifecycleWorker::due_for(const bucket_config::VersionInfo& candidate) const {
  const bucket_config::Time now = clock_.wall_now();
  const bucket_config::Due due = bucket_config::due_now(configuration_, candidate, now, day_);
  if (due.action != DueAction::kNothing && due.action != DueAction::kTransition) return due;
  const bucket_config::Due other = bucket_config::due_now(conditions_, candidate, now, day_);
  return other.action == DueAction::kNothing ? due : other;
}

async::Task<Result<bool>> LifecycleWorker::find_bucket() {
  CO_TRY_ASSIGN(const std::vector<object::BucketInfo> buckets, co_await store_.list_buckets());
  for (const object::BucketInfo& bucket : buckets) {
    if (bucket.name <= bucket_) continue;
    const bool has_rules = take_configuration(bucket);
    if (!has_rules && bucket.settings->find(BucketSetting::kSoftDelete) == nullptr) continue;
    bucket_ = bucket.name;
    phase_ = has_rules ? Phase::kVersions : Phase::kSoftDeleted;
    key_marker_.clear();
    upload_marker_.clear();
    generation_marker_ = 0;
    position_ = {};
    co_return true;
  }
  co_return false;
}

void LifecycleWorker::count(const Status& done, const object::ObjectInfo& info,
                            const bucket_config::Due& due) {
  if (!done.ok()) {
    log::debug("lifecycle.passed_over",
               {{"bucket", bucket_}, {"key", info.key}, {"why", done.error().to_string()}});
    return;
  }
  log::info("lifecycle.done", {{"bucket", bucket_},
                               {"key", info.key},
                               {"version", info.version_id},
                               {"action", action_name(due.action)},
                               {"rule", due.rule_id}});
  found_one();
}

void LifecycleWorker::found_one() {
  const MutexLock lock(mutex_);
  ++shown_.findings;
}

async::Task<Status> LifecycleWorker::act(const object::ObjectInfo& info, bool latest,
                                         const bucket_config::Due& due) {
  if (due.action == DueAction::kDeleteAll) {
    Status gone = co_await remove_all_versions(store_, bucket_, info);
    co_return gone;
  }
  if (due.action == DueAction::kTransition) {
    const auto is_the_rule = [&due](const auto& rule) { return rule.id == due.rule_id; };
    const bool of_gcs = std::ranges::any_of(conditions_.rules, is_the_rule);
    object::UpdateRequest update;
    update.cause = object::lifecycle_cause();
    update.event = object::EventKind::kTransition;
    update.name = {bucket_, info.key, info.version_id};
    require_unchanged(info, update.conditions);
    update.if_noncurrent = !latest;
    update.from_archive = !of_gcs;
    update.edit = [&due, of_gcs](object::Attributes& attributes, object::Extras& extras) -> Status {
      if (of_gcs) object::set_online_class(due.storage_class, attributes, extras);
      attributes.storage_class = due.storage_class;  // also from one archive class to the other
      return {};
    };
    Result<object::ObjectInfo> moved = co_await store_.update(std::move(update));
    co_return moved.ok() ? Status() : Status(std::move(moved).error());
  }
  object::RemoveRequest request;
  request.bucket = bucket_;
  request.key = info.key;
  request.cause = object::lifecycle_cause();
  if (due.action != DueAction::kExpire) request.version_id = info.version_id;
  if (latest && due.action == DueAction::kExpire) request.conditions = same_version(info);
  request.if_noncurrent = !latest;  // a client may have removed the versions above it
  require_unchanged(info, request.conditions);
  Result<object::Removal> removed = co_await store_.remove(std::move(request));
  co_return removed.ok() ? Status() : Status(std::move(removed).error());
}

async::Task<Status> LifecycleWorker::evaluate(PendingVersion pending, bool only_version) {
  const object::ObjectInfo& info = pending.version.info;
  if (restores_ && info.extras.restore) {
    CO_TRY(co_await raise_restore_events(store_, bucket_, info, clock_.wall_now()));
  }
  if (object::awaits_replication(info.extras)) co_return Status();
  bucket_config::VersionInfo candidate;
  candidate.key = info.key;
  candidate.size_bytes = info.size_bytes;
  candidate.modified = info.modified;
  candidate.tags = info.extras.tags;
  candidate.storage_class = info.attributes.storage_class;
  candidate.current = pending.version.latest;
  candidate.delete_marker = info.delete_marker;
  candidate.only_version = only_version;
  candidate.noncurrent_since = pending.noncurrent_since;
  candidate.newer_noncurrent_versions = pending.newer_noncurrent;
  candidate.newer_objects = pending.newer_objects;
  candidate.custom_time = info.extras.custom_time;
  if (due_for(candidate).action == DueAction::kNothing) co_return Status();
  CO_TRY(co_await follow_configuration());
  const bucket_config::Due due = due_for(candidate);
  if (due.action == DueAction::kNothing) co_return Status();
  Status done = co_await act(info, pending.version.latest, due);
  if (!done.ok() && !is_passed_over(done.error())) co_return done;
  count(done, info, due);
  co_return Status();
}

// Evaluation lags by one version: the action for a delete marker depends on what follows it.
async::Task<Result<size_t>> LifecycleWorker::walk_versions() {
  // A step that fails leaves the position as it was. Its page is read again, and counting the same
  // versions twice would expire those that a rule keeps.
  Position at = position_;
  object::ListVersionsRequest request;
  request.bucket = bucket_;
  request.key_marker = at.key_marker;
  request.version_id_marker = at.version_marker;
  request.versions_max = kStepEntries;
  CO_TRY_ASSIGN(object::ListVersionsPage page, co_await store_.list_versions(std::move(request)));
  const size_t seen = page.versions.size();
  for (object::ListedVersion& version : page.versions) {
    const bool same_key = version.info.key == at.last_key;
    // If the page marker "null" now names a newer version, skip those already evaluated.
    if (at.pending && same_key && version.info.generation >= at.pending->version.info.generation)
      continue;
    if (at.pending) {
      const bool only = at.pending->version.latest && !same_key;
      PendingVersion ready = std::move(*at.pending);
      CO_TRY(co_await evaluate(std::move(ready), only));
    }
    if (!same_key) at.newer_noncurrent = at.newer_objects = 0;
    PendingVersion next;
    next.noncurrent_since = at.last_modified;
    next.newer_noncurrent = at.newer_noncurrent;
    next.newer_objects = at.newer_objects;
    if (!version.latest) ++at.newer_noncurrent;
    if (!version.info.delete_marker) ++at.newer_objects;
    at.last_key = version.info.key;
    at.last_modified = version.info.modified;
    next.version = std::move(version);
    at.pending = std::move(next);
  }
  if (page.truncated) {
    at.key_marker = std::move(page.next_key_marker);
    at.version_marker = std::move(page.next_version_id_marker);
    position_ = std::move(at);
    co_return seen;
  }
  if (at.pending) {
    PendingVersion ready = std::move(*at.pending);
    const bool only = ready.version.latest;
    CO_TRY(co_await evaluate(std::move(ready), only));
  }
  phase_ = Phase::kUploads;
  co_return seen;
}

async::Task<Result<size_t>> LifecycleWorker::walk_uploads() {
  object::ListUploadsRequest request;
  request.bucket = bucket_;
  request.key_marker = key_marker_;
  request.upload_id_marker = upload_marker_;
  request.uploads_max = kStepEntries;
  CO_TRY_ASSIGN(object::ListUploadsPage page, co_await store_.list_uploads(std::move(request)));
  CO_TRY(co_await follow_configuration());
  const bucket_config::Time now = clock_.wall_now();
  for (const object::UploadInfo& upload : page.uploads) {
    const std::optional<bucket_config::Expiry> abort =
        bucket_config::upload_abort_of(configuration_, upload.key, upload.started, day_);
    if (!abort || abort->when > now) continue;
    Status ended = co_await store_.abort_upload(bucket_, upload.key, upload.upload_id);
    if (!ended.ok() && ended.error().code != Code::kNotFound) co_return std::move(ended).error();
    if (!ended.ok()) continue;
    log::info("lifecycle.upload_aborted",
              {{"bucket", bucket_}, {"upload", upload.upload_id}, {"rule", abort->rule_id}});
    found_one();
  }
  key_marker_ = std::move(page.next_key_marker);
  upload_marker_ = std::move(page.next_upload_id_marker);
  if (!page.truncated) {
    phase_ = Phase::kSoftDeleted;
    key_marker_.clear();
  }
  co_return page.uploads.size();
}

async::Task<Result<size_t>> LifecycleWorker::walk_soft_deleted() {
  object::ListSoftDeletedRequest request;
  request.bucket = bucket_;
  request.after_key = key_marker_;
  request.after_generation = generation_marker_;
  request.versions_max = kStepEntries;
  CO_TRY_ASSIGN(object::ListSoftDeletedPage page,
                co_await store_.list_soft_deleted(std::move(request)));
  const bucket_config::Time now = clock_.wall_now();
  for (object::ObjectInfo& info : page.versions) {
    if (info.soft_deleted && info.soft_deleted->until > now) continue;
    object::SoftDeletedName name{bucket_, std::move(info.key), info.generation};
    Status ended = co_await store_.purge_soft_deleted(std::move(name));
    if (!ended.ok() && ended.error().code != Code::kNotFound) co_return std::move(ended).error();
    if (ended.ok()) found_one();
  }
  key_marker_ = std::move(page.next_key);
  generation_marker_ = page.next_generation;
  if (!page.truncated) phase_ = Phase::kBetweenBuckets;
  co_return page.versions.size();
}

async::Task<Result<worker::Step>> LifecycleWorker::walk() {
  if (!in_pass_) begin_pass();
  if (phase_ == Phase::kBetweenBuckets) {
    CO_TRY_ASSIGN(const bool found, co_await find_bucket());
    if (!found) co_return end_pass();
  }
  Result<size_t> seen = size_t{0};
  if (phase_ == Phase::kVersions) {
    seen = co_await walk_versions();
  } else if (phase_ == Phase::kUploads) {
    seen = co_await walk_uploads();
  } else {
    seen = co_await walk_soft_deleted();
  }
  if (!seen.ok()) {
    if (seen.error().code != Code::kNotFound) co_return std::move(seen).error();
    phase_ = Phase::kBetweenBuckets;  // the bucket was deleted meanwhile
    co_return worker::Step{.bytes = 0, .more = true, .wait = {}};
  }
  const MutexLock lock(mutex_);
  shown_.done += *seen;
  co_return worker::Step{.bytes = *seen * kRowCostBytes, .more = true, .wait = {}};
}

worker::Progress LifecycleWorker::progress() const {
  const MutexLock lock(mutex_);
  return shown_;
}

}  // namespace strata::lifecycle
