// Authorizes access to buckets and objects for every API. All APIs use S3's action and condition
// names, so one policy applies to all of them.
// Thread rule: any loop.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "common/auth/access/authorize.h"
#include "common/auth/access/global_context.h"
#include "common/net/http/message.h"
#include "objstore/api/shared/service.h"

namespace strata::api {

// A request's values for policy condition keys.
// Source: Amazon S3 user guide, "Condition keys".
struct ConditionValues {
  http::Headers values{};  // by the key in lower case and without "s3:", as "x-amz-acl" or "prefix"
  object::Tags tags{};     // the tags that the request sets
  bool pays = false;       // it accepts the charges of a bucket with Requester Pays

  void add(std::string_view key, const std::string* value);  // does nothing if value is null
  void add_protection(const std::optional<object::Retention>& retention,
                      std::optional<bool> legal_hold);
  // Adds a signed URL's age. Without a signing time, the URL counts as old.
  void add_url_age(std::optional<io::WallTime> signed_at, io::WallTime now);
};

// The caller and context of an access check. Everything it refers to outlives it and the tasks that
// receive it.
struct Requester {
  const Service& service;
  const access::Caller& caller;
  access::RequestInfo request_info{};        // time, account and (if empty) region are filled in
  std::function<ConditionValues()> terms{};  // called only if the decision needs them
  // The API's error for a refusal; null: plain kPermissionDenied.
  Error (*denied)(const access::Caller& caller, const bucket_config::BucketRules& rules,
                  std::string_view action) = nullptr;
  const access::Context* overrides = nullptr;   // take precedence over the request's values
  std::string_view denied_event = "s3.denied";  // log event name
};

struct AccessQuery {
  const bucket_config::BucketRules& rules;  // unnamed if there is no bucket, or a new one
  std::string_view action;                  // "s3:GetObject", even for a version
  std::string_view key{};                   // empty: the bucket itself
  // Naming a version selects the versioned action, and that version's ACL and tags.
  std::optional<std::string> version{};
  const ConditionValues* stated =
      nullptr;  // values from the body, which add to or replace the head's
  std::string_view new_bucket{};
};

// Whether the caller has full access to the bucket, so that no further check is needed.
[[nodiscard]] bool owns(const Requester& requester,
                        const bucket_config::BucketRules& rules) noexcept;

// Reads the target version if the decision depends on it. Nullopt otherwise, or if it is missing.
[[nodiscard]] async::Task<Result<std::optional<object::Extras>>> look_up(
    const Requester& requester, const AccessQuery& access_query);
// object: the existing version, or null if missing or irrelevant. kCorrupt for an unparsable ACL.
[[nodiscard]] Result<access::Decision> decide(const Requester& requester,
                                              const AccessQuery& access_query,
                                              const object::Extras* object,
                                              access::Trace* trace = nullptr);
// Like decide(), but a denial becomes the API's error. Only the log says which policy denied it.
[[nodiscard]] Status require_of(const Requester& requester, const AccessQuery& access_query,
                                const object::Extras* object);
// Calls look_up(), then require_of().
[[nodiscard]] async::Task<Status> require(Requester requester, AccessQuery access_query);

// If-Match reveals whether an ETag is correct, so a write that uses it also needs read permission.
// if_match: null if absent.
[[nodiscard]] async::Task<Status> require_match(Requester requester,
                                                const bucket_config::BucketRules& rules,
                                                std::string_view key, const std::string* if_match);

// Whether the caller may read the source's tags and set them on the copy. The arguments outlive the
// task.
[[nodiscard]] async::Task<bool> may_copy_tags(const Requester& requester,
                                              const bucket_config::BucketRules& rules,
                                              const object::CopyRequest& copy,
                                              const bucket_config::BucketRules& source_rules);

// Removes the attributes that the caller could not read through S3: tags, retention and holds, and
// also metadata if the version was only listed.
enum class Seen { kRead, kListed, kListedVersion };
void redact_for(const Requester& requester, const bucket_config::BucketRules& rules, Seen seen,
                object::ObjectInfo& info);

}  // namespace strata::api
