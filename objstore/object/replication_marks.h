// The source's side of replication between buckets: marks a version as pending, and describes the
// outbox events that go into the same commit. Thread rule: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "objstore/object/object_change.h"

namespace strata::object {

// The events' target is "replication:BUCKET".
inline constexpr std::string_view kReplicationScheme = "replication";

// What a pending event keeps of its rule: see bucket_config::Replication.
struct ReplicationOrder {
  std::string bucket{};
  std::string role{};
  std::string set_by{};
  std::string account{};
  std::string storage_class{};
  std::string kms_key{};
  bool changes_owner = false;
};

// Replaces whatever state the record has from the version that it was made of.
void mark_new_version(const BucketInfo& bucket, std::string_view key, ObjectRecord& record);
// For a change in place.
void mark_changed_version(const BucketInfo& bucket, std::string_view key, EventTrigger why,
                          ObjectRecord& record);

// One for each destination that the changed version is pending for.
[[nodiscard]] std::vector<Subscription> replication_orders(const BucketInfo& bucket,
                                                           const Change& change);
[[nodiscard]] ReplicationOrder replication_order_in(const Subscription& subscription);

// Whether the version is pending for this destination. Empty: for any.
[[nodiscard]] bool awaits_replication(const Extras& extras, std::string_view bucket = {});
// "PENDING", "COMPLETED", "FAILED", "REPLICA", or empty.
[[nodiscard]] std::string_view replication_status(const Extras& extras);

}  // namespace strata::object
