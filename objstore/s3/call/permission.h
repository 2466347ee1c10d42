// S3's questions to objstore/wire/permission.h: the pipeline asks about the request's own action,
// operations about whatever else they touch (a copy's source, each key of a DeleteObjects).
//
// Thread rule: any loop.
#pragma once

#include <string_view>
#include <vector>

#include "common/async/task.h"
#include "common/base/result.h"
#include "objstore/s3/call/operations.h"
#include "objstore/s3/request/copy_source.h"
#include "objstore/wire/permission.h"

namespace strata::s3 {

// Whether the caller may run the operation on what the request names. Operations with
// Trait::kAsksWhenRead ask so themselves, with what their document states. All outlives the task.
[[nodiscard]] async::Task<Status> admit_action(const Call& call,
                                               const wire::Terms* stated = nullptr);

// Something more in the request's own bucket: AccessDenied unless the caller may do that to the
// key. `object`: what is known of the version that is there; null: it does not matter or there is
// none.
[[nodiscard]] Status require(const Call& call, std::string_view action, std::string_view key,
                             const object::Extras* object = nullptr);
[[nodiscard]] wire::Asker asker_of(const Call& call);

// The buckets that ListBuckets may name: all, with s3:ListAllMyBuckets. Without it AccessDenied;
// but where the service says so, or the request has the field x-strata-list-buckets, those that the
// caller may list or locate, if there are any. The call outlives the task.
[[nodiscard]] async::Task<Result<std::vector<object::BucketInfo>>> buckets_to_list(
    const Call& call);

// The source of a copy: whether the caller may read it, and x-amz-source-expected-bucket-owner.
// Its bucket. What is passed outlives the task.
[[nodiscard]] async::Task<Result<wire::Bucket>> require_source(const Call& call,
                                                               const CopySource& source);
// What is told of a source that could not be read: whoever may not list a bucket does not learn
// what is missing in it.
[[nodiscard]] Error source_error(const Call& call, const BucketRules& source, Error error);

// Whether the answer says that the request's own object is not there.
[[nodiscard]] bool says_missing(const Result<Answer>& answer) noexcept;

// If-Match tells whether an ETag is right, so whoever sends one has to be allowed to read the key.
// What is passed outlives the task.
[[nodiscard]] async::Task<Status> require_match(const Call& call,
                                                const object::Conditions& conditions,
                                                const std::string& key);

// The same, and the request's conditions of a write, for the steps of an upload before its last.
[[nodiscard]] async::Task<Status> check_conditions_now(const Call& call);

[[nodiscard]] Error access_denied();

}  // namespace strata::s3
