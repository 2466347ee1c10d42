// Whether a caller may do something to a bucket or an object: one question for every wire.
//
// Actions have AWS's names whatever the wire, so that one policy holds on all of them. Thread rule:
// any loop.
#pragma once

#include <optional>
#include <string_view>

#include "common/access/authorize.h"
#include "common/async/task.h"
#include "common/base/result.h"
#include "objstore/object/object_store.h"
#include "objstore/rules/bucket_rules.h"

namespace strata::rules {

// All that is referred to outlives the question.
struct Question {
  const access::Caller& caller;
  const BucketRules& rules;  // without a name: no bucket is concerned
  access::Resource resource;
  const object::Extras* object = nullptr;  // that is there; null: there is none, or it is no matter
};

// The action that a request needs if it names a version: s3:GetObjectVersion for s3:GetObject.
[[nodiscard]] std::string_view versioned(std::string_view action, bool names_version);

// kCorrupt for an access control list that cannot be understood.
[[nodiscard]] Result<access::Decision> decide(const Question& question, std::string_view action,
                                              const access::Context& context);

// What is there, if the decision depends on it: on its owner, its access control list or its tags.
// A version that is not there is none: what the caller may learn of that is decided later. All that
// is passed by reference outlives the task.
[[nodiscard]] async::Task<Result<std::optional<object::Extras>>> object_in_question(
    object::ObjectStore& store, const access::Caller& caller, const BucketRules& rules,
    std::string_view action, object::VersionName name);

}  // namespace strata::rules
