// BucketReplicas: copies a version to another bucket with its id, time, ETag and parts, and records
// the outcome in the source. Both steps can be repeated, and versions can arrive in any order.
//
// Thread rule: any event loop. A task's arguments outlive it.
#pragma once

#include <atomic>
#include <optional>
#include <string>

#include "objstore/object/object_store.h"

namespace strata::object {

struct ReplicaRequest {
  VersionName source{};  // with a version id
  std::string etag{};    // that the source had when the metadata below was read
  std::string bucket{};
  Attributes attributes{};
  Extras extras{};  // without encryption and replication
  // Not used for an SSE-C object, whose replica has the same key.
  std::optional<encryption::Choice> encryption{};
  bool only_update = false;                      // no bytes are copied
  const std::atomic<bool>* cancelled = nullptr;  // ends the copying with kClosed
};

class BucketReplicas {
 public:
  // The store outlives this.
  explicit BucketReplicas(ObjectStore& store) : impl_(*store.impl_) {}

  // If the bucket has the version already, its metadata follows the source, and so do its bytes if
  // they have changed in place. Nothing is replicated further. A replica that cannot follow still
  // takes the tags, and becomes private unless it has the source's ACL.
  //
  // kReasonRaced if the source has another ETag by now; kConflict if the bucket keeps no versions;
  // kInvalidArgument if it lacks the object lock that the version needs; kPermissionDenied if a
  // lock protects the replica's old bytes; kUnsupported for an object of blocks or small parts with
  // SSE-C, and kTooLarge for one above kSinglePutBytesMax.
  [[nodiscard]] async::Task<Status> write(const ReplicaRequest& request);

  // outcome: the mark that was replicated, with its new stage. Does nothing if the version has
  // become pending again since then, or is gone.
  [[nodiscard]] async::Task<Status> record(const VersionName& source,
                                           const ReplicaProgress& outcome);

 private:
  ObjectStore::Impl& impl_;
};

}  // namespace strata::object
