// A question to access about a bucket or an object, in the same words for every wire: actions have
// AWS's names, so that one policy holds on all of them.
//
// Thread rule: any loop.
#pragma once

#include <string>
#include <string_view>

#include "common/access/authorize.h"
#include "common/async/task.h"
#include "common/base/result.h"
#include "common/front/parameters.h"
#include "common/http/message.h"
#include "common/io/clock.h"
#include "objstore/object/object_store.h"
#include "objstore/rules/bucket_rules.h"

namespace strata::wire {

// Whom a question is about, and by whom. All of it outlives the task.
struct Asker {
  object::ObjectStore& store;
  const io::Clock& clock;
  const std::string& region;
  const http::RequestHead& head;
  std::string_view peer;
  const front::Parameters& query;
  const access::Caller& caller;
};

// What a parameter of the wire is called in conditions: {"maxresults", "s3:max-keys"}.
struct ConditionName {
  std::string_view parameter;
  std::string_view key;  // in lower case
};

// Whether the caller may do the action to the key, or to the bucket where it is empty. What is
// there is looked at where the decision depends on it. `rules` without a name: no bucket is
// concerned.
[[nodiscard]] async::Task<Result<access::Decision>> ask_access(
    Asker asker, const rules::BucketRules& rules, std::string_view action, const std::string& key,
    std::span<const ConditionName> names);

// The same about one version, judged by its own owner, access control list and tags. Null: it is
// not there.
[[nodiscard]] Result<access::Decision> ask_about_version(
    const Asker& asker, const rules::BucketRules& rules, std::string_view action,
    const std::string& key, const object::Extras* version, std::span<const ConditionName> names);

}  // namespace strata::wire
