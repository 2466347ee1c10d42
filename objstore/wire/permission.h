// The one place where access to buckets and objects is decided, for every API.
//
// Actions and conditions have S3's names whatever the API, so that one policy holds on all of them.
// Thread rule: any loop.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "common/access/authorize.h"
#include "common/access/global_context.h"
#include "common/http/message.h"
#include "objstore/wire/service.h"

namespace strata::wire {

// What a request says, as conditions ask for it. Source: Amazon S3 user guide, "Condition keys".
struct Terms {
  http::Fields values{};  // by the key in lower case and without "s3:", as "x-amz-acl" or "prefix"
  object::Tags tags{};    // that it gives to an object

  void add(std::string_view key, const std::string* value);  // null: nothing
  void add_protection(const std::optional<object::Retention>& retention,
                      std::optional<bool> legal_hold);
  // Of a signed URL. Without a time of signing it counts as old.
  void add_url_age(std::optional<io::WallTime> signed_at, io::WallTime now);
};

// Who asks. All that is referred to outlives it and the tasks that it is given to.
struct Asker {
  const Service& service;
  const access::Caller& caller;
  access::RequestFacts facts{};    // time and account are added here, and the region if it is empty
  std::function<Terms()> terms{};  // called only if a policy names a key of S3
  // The API's error for a refusal; null: plain kPermissionDenied.
  Error (*denied)(const access::Caller& caller, const rules::BucketRules& rules,
                  std::string_view action) = nullptr;
  const access::Context* imagined = nullptr;    // values that count before the request's own
  std::string_view denied_event = "s3.denied";  // of the log
};

struct Question {
  const rules::BucketRules& rules;  // without a name: no bucket is concerned, or a new one
  std::string_view action;          // "s3:GetObject", also of a version
  std::string_view key{};           // empty: the bucket itself
  // A version that is named takes the action for versions, and is judged by its own access control
  // list and tags.
  std::optional<std::string> version{};
  const Terms* stated = nullptr;  // what a document says beside the head, or instead of it
  std::string_view new_bucket{};
};

// Whether the caller may do everything in the bucket, so that nothing has to be looked at.
[[nodiscard]] bool owns(const Asker& asker, const rules::BucketRules& rules) noexcept;

// The version that is asked about, if the decision depends on it; one that is not there is none.
[[nodiscard]] async::Task<Result<std::optional<object::Extras>>> look_up(const Asker& asker,
                                                                         const Question& question);
// object: what is there; null: nothing, or it does not matter. kCorrupt for an access control list
// that cannot be understood.
[[nodiscard]] Result<access::Decision> decide(const Asker& asker, const Question& question,
                                              const object::Extras* object,
                                              access::Trace* trace = nullptr);
// The same as the API's error. Why is in the log only: nobody learns which policy is in the way.
[[nodiscard]] Status require_of(const Asker& asker, const Question& question,
                                const object::Extras* object);
// look_up and require_of.
[[nodiscard]] async::Task<Status> require(Asker asker, Question question);

// If-Match tells whether an entity tag is right, so whoever sends one with a write has to be
// allowed to read the key. if_match: null if none came.
[[nodiscard]] async::Task<Status> require_match(Asker asker, const rules::BucketRules& rules,
                                                std::string_view key, const std::string* if_match);

// Whether a copy may take its source's tags along: read there, and given to its own key. All
// outlive the task.
[[nodiscard]] async::Task<bool> may_copy_tags(const Asker& asker, const rules::BucketRules& rules,
                                              const object::CopyRequest& copy,
                                              const rules::BucketRules& source_rules);

// Takes out of a version what the caller could not ask S3 for: tags, retention and holds, and from
// one that was only listed its metadata too.
enum class Seen { kRead, kListed, kListedVersion };
void hide_from(const Asker& asker, const rules::BucketRules& rules, Seen seen,
               object::ObjectInfo& info);

}  // namespace strata::wire
