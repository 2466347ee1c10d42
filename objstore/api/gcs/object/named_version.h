// Finds, describes and copies the object version that a request names, for both GCS APIs.
#pragma once

#include "common/net/http/message.h"
#include "objstore/api/gcs/call/call.h"
#include "objstore/api/gcs/object/uploading.h"
#include "objstore/object/conditions.h"

namespace strata::gcs {

// Finds that generation of a key in the call's bucket, or the current one; never a delete marker.
// Only callers who may list learn that it is missing. All arguments outlive the task.
[[nodiscard]] async::Task<Result<object::ObjectInfo>> find_object(
    const Call& call, const std::string& key, std::optional<uint64_t> generation);
// find_object() for the call's object and its "generation" parameter.
[[nodiscard]] async::Task<Result<object::ObjectInfo>> named_object(const Call& call);

struct CopyPlan {
  object::ObjectInfo source;
  NewObject target;
  bool by_generation = false;
};
// Consumes the plan's target. `from` and `to` address the two objects: see Call::at(). All
// arguments outlive the task.
[[nodiscard]] async::Task<Result<object::ObjectInfo>> copy_at_once(const Call& from, const Call& to,
                                                                   CopyPlan& copying);

// In change_object.cc: kPermissionDenied if a hold or retention forbids deleting the source.
[[nodiscard]] Status check_source_unlocked(const Call& call, const object::ObjectInfo& source);

// In change_object.cc: deletes that version of the key, or the current one if it is null.
// kNotFound if there is none. All arguments outlive the task.
[[nodiscard]] async::Task<Status> remove_object(const Call& call, const std::string& key,
                                                const object::ObjectInfo* version,
                                                const object::Conditions& conditions);

// In restore_object.cc: finds a soft-deleted object.
[[nodiscard]] async::Task<Result<object::ObjectInfo>> soft_deleted_object(const Call& call);

// Adds all headers of a download except the entity tag and the range.
void add_media_headers(const object::ObjectInfo& info, http::Headers& headers);
// The same, plus entity tag and metadata in the XML API's form.
void add_xml_headers(const object::ObjectInfo& info, http::Headers& headers);

inline constexpr std::string_view kMetaPrefix = "x-goog-meta-";

}  // namespace strata::gcs
