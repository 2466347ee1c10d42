// This wire's questions to access. Actions have AWS's names: one policy holds on both wires.
//
// Thread rule: any loop.
#pragma once

#include <string>
#include <string_view>

#include "common/async/task.h"
#include "common/base/result.h"
#include "common/front/parameters.h"
#include "objstore/gcs/call/call.h"

namespace strata::gcs {

// A bucket as it is now.
struct FoundBucket {
  object::BucketInfo info;
  rules::BucketRules rules;
};
// kNotFound/no_such_bucket.
[[nodiscard]] async::Task<Result<FoundBucket>> find_bucket(Service& service, std::string name);

// Whom a question is about, and by whom. All of it outlives the task.
struct Asker {
  Service& service;
  const http::RequestHead& head;
  std::string_view peer;
  const front::Parameters& query;
  const access::Caller& caller;
};
[[nodiscard]] inline Asker asker_of(const Call& call) {
  return {call.service, call.head, call.peer, call.query, call.caller};
}

// Whether the caller may do the action to the key, or to the bucket where it is empty. Anonymous
// callers are told to sign (401), others that they may not (403). What is there is looked at where
// the decision depends on it. `rules` without a name: no bucket is concerned.
[[nodiscard]] async::Task<Status> require(Asker asker, const rules::BucketRules& rules,
                                          std::string_view action, const std::string& key);
// The same of the call's own bucket.
[[nodiscard]] async::Task<Status> require(const Call& call, std::string_view action,
                                          const std::string& key);

// The same of one generation; absent: of the current object. It takes the action for versions, and
// is judged by its own access control list and tags. Links and libraries name the current
// generation unasked, so for that one the plain action does too, except to delete it for good.
[[nodiscard]] async::Task<Status> require(const Call& call, std::string_view action,
                                          const std::string& key,
                                          std::optional<uint64_t> generation);

// What is told of an object that is not there: whoever may not list the bucket does not learn it.
[[nodiscard]] async::Task<Error> missing_error(const Call& call, Error error);

}  // namespace strata::gcs
