// The table of S3 and MinIO event names.
#include "objstore/services/notifications/event_names.h"

#include <algorithm>
#include <span>

namespace strata::notifications {
namespace {

using object::EventKind;

struct KindNames {
  EventKind kind;
  std::string_view aws;
  std::string_view minio{};  // where it differs
};
constexpr KindNames kKindNames[] = {
    {EventKind::kPut, "s3:ObjectCreated:Put"},
    {EventKind::kWrite, "s3:ObjectCreated:Put"},
    {EventKind::kPost, "s3:ObjectCreated:Post"},
    {EventKind::kCopy, "s3:ObjectCreated:Copy"},
    {EventKind::kUndelete, "s3:ObjectCreated:Copy"},
    {EventKind::kComplete, "s3:ObjectCreated:CompleteMultipartUpload"},
    {EventKind::kDelete, "s3:ObjectRemoved:Delete"},
    {EventKind::kDeleteMarker, "s3:ObjectRemoved:DeleteMarkerCreated"},
    {EventKind::kExpire, "s3:LifecycleExpiration:Delete", "s3:ObjectRemoved:Delete"},
    {EventKind::kExpireMarker, "s3:LifecycleExpiration:DeleteMarkerCreated",
     "s3:ObjectRemoved:DeleteMarkerCreated"},
    {EventKind::kTransition, "s3:LifecycleTransition", "s3:ObjectTransition:Complete"},
    {EventKind::kTagsPut, "s3:ObjectTagging:Put", "s3:ObjectCreated:PutTagging"},
    {EventKind::kTagsDelete, "s3:ObjectTagging:Delete", "s3:ObjectCreated:DeleteTagging"},
    {EventKind::kAclPut, "s3:ObjectAcl:Put"},
    {EventKind::kRetention, "s3:ObjectRetention:Put", "s3:ObjectCreated:PutRetention"},
    {EventKind::kLegalHold, "", "s3:ObjectCreated:PutLegalHold"},
    {EventKind::kRestoreBegun, "s3:ObjectRestore:Post"},
    {EventKind::kRestoreCompleted, "s3:ObjectRestore:Completed"},
    {EventKind::kRestoreExpired, "s3:ObjectRestore:Delete"},
};

constexpr std::string_view kNeverHappens[] = {"s3:ReducedRedundancyLostObject",
                                              "s3:IntelligentTiering",
                                              "s3:ObjectAnnotation:Put",
                                              "s3:ObjectAnnotation:Delete",
                                              "s3:Replication:OperationFailedReplication",
                                              "s3:Replication:OperationNotTracked",
                                              "s3:Replication:OperationMissedThreshold",
                                              "s3:Replication:OperationReplicatedAfterThreshold"};
constexpr std::string_view kNeverHappensOfMinio[] = {"s3:Replication:OperationCompletedReplication",
                                                     "s3:ObjectTransition:Failed"};
// By operation.
constexpr std::pair<std::string_view, std::string_view> kCallNames[] = {
    {"GetObject", "s3:ObjectAccessed:Get"},
    {"HeadObject", "s3:ObjectAccessed:Head"},
    {"GetObjectRetention", "s3:ObjectAccessed:GetRetention"},
    {"GetObjectLegalHold", "s3:ObjectAccessed:GetLegalHold"},
    {"GetObjectAttributes", "s3:ObjectAccessed:Attributes"},
    {"CreateBucket", "s3:BucketCreated:*"},
    {"DeleteBucket", "s3:BucketRemoved:*"},
};
constexpr std::string_view kUnreported[] = {"s3:BucketCreated",
                                            "s3:BucketRemoved",
                                            "s3:LifecycleDelMarkerExpiration:Delete",
                                            "s3:ObjectRemoved:NoOP",
                                            "s3:ObjectRemoved:DeleteAllVersions",
                                            "s3:Scanner:ManyVersions",
                                            "s3:Scanner:LargeVersions",
                                            "s3:Scanner:BigPrefix"};

bool covers(std::string_view asked, std::string_view name) {
  if (name.empty()) return false;
  if (!asked.ends_with(":*") || std::ranges::count(asked, ':') != 2) return asked == name;
  return name.starts_with(asked.substr(0, asked.size() - 1));
}

bool covers_any(std::string_view asked, std::span<const std::string_view> names) {
  return std::ranges::any_of(names, [asked](std::string_view name) { return covers(asked, name); });
}

}  // namespace

std::string_view event_name(EventKind kind, object::PayloadFormat format) {
  for (const KindNames& row : kKindNames) {
    if (row.kind != kind) continue;
    return format == object::PayloadFormat::kMinio && !row.minio.empty() ? row.minio : row.aws;
  }
  return {};
}

std::optional<object::EventKinds> kinds_named(std::string_view name, object::PayloadFormat format) {
  const bool minio = format == object::PayloadFormat::kMinio;
  object::EventKinds kinds;
  for (const KindNames& row : kKindNames) {
    if (covers(name, row.aws) || (minio && covers(name, row.minio))) kinds.add(row.kind);
  }
  if (kinds.bits != 0 || covers_any(name, kNeverHappens) ||
      (minio && covers_any(name, kNeverHappensOfMinio))) {
    return kinds;
  }
  return std::nullopt;
}

std::string_view minio_event_name(const object::Event& event) {
  if (event.kind == EventKind::kCall) return event_of_call(event.cause.operation);
  return event_name(event.kind, object::PayloadFormat::kMinio);
}

std::string_view event_of_call(std::string_view operation) {
  for (const auto& [call, event] : kCallNames) {
    if (call == operation) return event;
  }
  return {};
}

bool add_calls_named(std::string_view name, object::Subscription& into) {
  bool found = false;
  for (const auto& [call, event] : kCallNames) {
    if (!covers(name, event)) continue;
    into.kinds.add(EventKind::kCall);
    into.extras[object::kExtraCalls].append(call).push_back(' ');
    found = true;
  }
  return found;
}

bool is_unreported(std::string_view name) {
  for (const auto& [call, event] : kCallNames) {
    if (covers(name, event)) return true;
  }
  return name != "s3:ObjectRemoved:*" && covers_any(name, kUnreported);
}

}  // namespace strata::notifications
