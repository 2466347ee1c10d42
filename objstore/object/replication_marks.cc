// Decides which versions are replicated to which buckets.
#include "objstore/object/replication_marks.h"

#include <algorithm>

#include "objstore/object/bucket_config/replication.h"
#include "objstore/object/encryption/envelope.h"

namespace strata::object {
namespace {

using bucket_config::ReplicationRule;

static_assert(bucket_config::kReplicationDestinationsMax <= kReplicaBucketsMax);

constexpr EventKinds kReplicatedUpdates = {
    EventKind::kTagsPut,   EventKind::kTagsDelete, EventKind::kAclPut, EventKind::kRetention,
    EventKind::kLegalHold, EventKind::kMetadata,   EventKind::kWrite};

bool has_kms_key(const Extras& extras) {
  if (extras.encryption.empty()) return false;
  const Result<encryption::Envelope> envelope = encryption::decode_envelope(extras.encryption);
  return envelope.ok() && envelope->method == encryption::Method::kKms;
}

std::vector<const ReplicationRule*> replicating_rules(const BucketInfo& bucket,
                                                      std::string_view key,
                                                      const ObjectRecord& record) {
  if (!bucket.replication || versioning_of(bucket) != Versioning::kEnabled) return {};
  std::vector<const ReplicationRule*> rules =
      bucket.replication->rules_for(key, record.extras.tags);
  std::erase_if(rules, [&record](const ReplicationRule* rule) {
    if (record.marks.delete_marker) return !rule->delete_markers;
    return !rule->kms_objects && has_kms_key(record.extras);
  });
  return rules;
}

}  // namespace

void mark_new_version(const BucketInfo& bucket, std::string_view key, ObjectRecord& record) {
  std::optional<ReplicationState>& state = record.extras.replication;
  state.reset();
  for (const ReplicationRule* const rule : replicating_rules(bucket, key, record)) {
    if (!state) state.emplace();
    state->destinations.push_back({.bucket = rule->bucket});
  }
}

void mark_changed_version(const BucketInfo& bucket, std::string_view key, EventTrigger why,
                          ObjectRecord& record) {
  if (!record.extras.replication || !why.kind || !kReplicatedUpdates.has(*why.kind)) return;
  ReplicationState& state = *record.extras.replication;
  for (const ReplicationRule* const rule : replicating_rules(bucket, key, record)) {
    if (state.is_replica && !rule->replica_changes) continue;
    const auto known =
        std::ranges::find(state.destinations, rule->bucket, &ReplicaProgress::bucket);
    if (known != state.destinations.end()) {
      known->stage = ReplicaProgress::Stage::kPending;
      ++known->round;
    } else if (state.is_replica && state.destinations.size() < kReplicaBucketsMax) {
      state.destinations.push_back({.bucket = rule->bucket});
    }
  }
}

std::vector<Subscription> replication_orders(const BucketInfo& bucket, const Change& change) {
  std::vector<Subscription> orders;
  if (change.version == nullptr || !change.version->extras.replication || !change.reason.kind) {
    return orders;
  }
  const EventKind kind = *change.reason.kind;
  if (!kCreations.has(kind) && kind != EventKind::kDeleteMarker && !kReplicatedUpdates.has(kind)) {
    return orders;
  }
  const ObjectRecord& record = *change.version;
  for (const ReplicationRule* const rule : replicating_rules(bucket, change.key, record)) {
    if (!awaits_replication(record.extras, rule->bucket)) continue;
    Subscription& order = orders.emplace_back();
    order.id = rule->id;
    order.target = std::string(kReplicationScheme) + ":" + rule->bucket;
    order.extras = {{"role", bucket.replication->role},
                    {"set-by", bucket.replication->set_by},
                    {"account", rule->account},
                    {"class", rule->storage_class},
                    {"key", rule->kms_key},
                    {"owner", rule->changes_owner ? "destination" : ""}};
  }
  return orders;
}

ReplicationOrder replication_order_in(const Subscription& subscription) {
  std::map<std::string, std::string> extras = subscription.extras;
  return {.bucket = subscription.target.substr(subscription.target.find(':') + 1),
          .role = extras["role"],
          .set_by = extras["set-by"],
          .account = extras["account"],
          .storage_class = extras["class"],
          .kms_key = extras["key"],
          .changes_owner = !extras["owner"].empty()};
}

bool awaits_replication(const Extras& extras, std::string_view bucket) {
  const auto is_pending = [bucket](const ReplicaProgress& progress) {
    return progress.stage == ReplicaProgress::Stage::kPending &&
           (bucket.empty() || progress.bucket == bucket);
  };
  return extras.replication && std::ranges::any_of(extras.replication->destinations, is_pending);
}

std::string_view replication_status(const Extras& extras) {
  if (!extras.replication) return {};
  if (awaits_replication(extras)) return "PENDING";
  for (const ReplicaProgress& progress : extras.replication->destinations) {
    if (progress.stage == ReplicaProgress::Stage::kFailed) return "FAILED";
  }
  return extras.replication->is_replica ? "REPLICA" : "COMPLETED";
}

}  // namespace strata::object
