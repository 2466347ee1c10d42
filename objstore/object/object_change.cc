// Builds the events of an object change and matches them against subscriptions.
#include "objstore/object/object_change.h"

#include "common/base/strings.h"
#include "objstore/object/records/archive.h"
#include "objstore/object/records/version_id.h"

namespace strata::object {
namespace {

ObjectInfo described(const ObjectRecord& record, std::string_view key) {
  ObjectInfo info = ObjectRecord(record).take_info(std::string(key));
  info.extras.acl.clear();
  return info;
}

EventKind by_cause(EventKind kind, const Cause& cause) noexcept {
  if (cause.api != kLifecycleApi) return kind;
  if (kind == EventKind::kDelete) return EventKind::kExpire;
  return kind == EventKind::kDeleteMarker ? EventKind::kExpireMarker : kind;
}

}  // namespace

std::vector<Event> events_of(const BucketInfo& bucket, const Change& change, WallTime now) {
  std::vector<Event> events;
  if (!change.reason.kind) return events;
  const Versioning versioning = versioning_of(bucket);
  Event event{.bucket = bucket.name,
              .region = bucket.region,
              .bucket_owner = bucket.owner,
              .versioned = versioning != Versioning::kNever,
              .time = now};
  if (change.reason.cause != nullptr) event.cause = change.reason.cause->cause();
  if (change.before != nullptr && *change.before && !(*change.before)->marks.delete_marker) {
    const ObjectRecord& before = **change.before;
    const bool kept = versioning == Versioning::kEnabled || before.version_id != kNullVersion;
    Event& first = events.emplace_back(event);
    first.kind = kept ? EventKind::kArchived : EventKind::kOverwritten;
    first.object = described(before, change.key);
    if (!change.version->marks.delete_marker) {
      first.other_generation = change.version->stamp.value();
      event.other_generation = before.stamp.value();
    }
  }
  event.kind = by_cause(*change.reason.kind, event.cause);
  if (change.version != nullptr) {
    event.object = described(*change.version, change.key);
    event.met_no_object = event.object.delete_marker && events.empty();
  } else {
    event.object.key = change.key;
    event.met_no_object = event.kind == EventKind::kDelete;
  }
  const std::optional<Restore>& restore = event.object.extras.restore;
  // An instant restore also raises its completion event.
  if (event.kind == EventKind::kRestoreBegun && restore && restore->ready == kRestoreAnnounced) {
    events.push_back(event);
    event.kind = EventKind::kRestoreCompleted;
  }
  events.push_back(std::move(event));
  return events;
}

bool is_wanted(const Event& event, const Subscription& subscription) noexcept {
  // Google Cloud Storage knows no delete markers.
  if (subscription.format == PayloadFormat::kGcs && event.object.delete_marker) return false;
  // AWS reports every such deletion, MinIO those that make or remove a marker.
  if (event.met_no_object && subscription.format != PayloadFormat::kAws &&
      (subscription.format != PayloadFormat::kMinio || !event.object.delete_marker)) {
    return false;
  }
  if (event.kind == EventKind::kCall) {
    const auto calls = subscription.extras.find(kExtraCalls);
    if (calls == subscription.extras.end() || !has_word(calls->second, event.cause.operation)) {
      return false;
    }
  }
  return subscription.wants(event.kind, event.object.key);
}

}  // namespace strata::object
