// Compares an action with those that the operations of S3 need.
#include "strata/control/access_question.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"

namespace strata::app {
namespace {

// The actions that no operation's row names. Those of the first list apply to objects.
constexpr std::string_view kMoreObjectActions =
    "BypassGovernanceRetention DeleteObjectVersion DeleteObjectVersionTagging GetObjectAttributes "
    "GetObjectVersion GetObjectVersionAcl GetObjectVersionAttributes "
    "GetObjectVersionForReplication GetObjectVersionTagging GetObjectVersionTorrent "
    "InitiateReplication ObjectOwnerOverrideToBucketOwner PutObjectVersionAcl "
    "PutObjectVersionTagging ReplicateDelete ReplicateObject ReplicateTags";
constexpr std::string_view kMoreBucketActions =
    "ForceDeleteBucket GetBucketDefaultStorageClass PutBucketDefaultStorageClass";

struct S3Action {
  std::string name;
  bool of_bucket = false;
  bool of_object = false;
};

// An action may be listed several times.
std::vector<S3Action> s3_actions(const gateway::OperationList& operations) {
  std::vector<S3Action> all;
  for (const gateway::ListedOperation& one : operations) {
    if (one.api != &gateway::kS3Api || one.row->action.empty()) continue;
    all.push_back({std::string(one.row->action), one.shape.bucket, one.shape.key});
  }
  for (const std::string_view name : split(kMoreObjectActions, ' ')) {
    all.push_back({fmt::format("s3:{}", name), true, true});
  }
  for (const std::string_view name : split(kMoreBucketActions, ' ')) {
    all.push_back({fmt::format("s3:{}", name), true, false});
  }
  std::ranges::stable_partition(all, &S3Action::of_object);
  return all;
}

Error bad_question(std::string message) {
  return {Code::kInvalidArgument, std::move(message)};
}

// "s3:HeadObject" gives "s3:GetObject". Empty if no operation has that name.
std::string_view action_of_operation(const gateway::OperationList& operations,
                                     std::string_view action) {
  for (const gateway::ListedOperation& one : operations) {
    if (one.api == &gateway::kS3Api && ascii_iequals(one.row->name, action.substr(3)))
      return one.row->action;
  }
  return {};
}

Error unknown_action(const std::vector<S3Action>& known, const std::string& action) {
  std::vector<std::string> names(known.size());
  std::ranges::transform(known, names.begin(), &S3Action::name);
  const std::optional<std::string> near = nearest_name(action, names);
  return bad_question(
      fmt::format("no request needs the action {}; {}", action,
                  near ? "did you mean " + *near + "?" : "`strata operations` lists the actions"));
}

}  // namespace

Result<std::string> action_asked_about(const gateway::OperationList& operations, std::string action,
                                       const access::Resource& target) {
  if (!is_alphanumeric_or(action, ":-")) {
    return bad_question(fmt::format("'{}' is not one action, as in s3:GetObject", action));
  }
  if (action.find(':') == std::string::npos) action.insert(0, "s3:");
  if (!ascii_lower(action).starts_with("s3:")) return action;
  const std::vector<S3Action> known = s3_actions(operations);
  const auto named = [&known](std::string_view name) {
    return std::ranges::find_if(
        known, [name](const S3Action& one) { return ascii_iequals(one.name, name); });
  };
  auto found = named(action);
  if (found == known.end()) found = named(action_of_operation(operations, action));
  if (found == known.end()) return unknown_action(known, action);
  if (found->of_object && (target.bucket.empty() || target.key.empty())) {
    return bad_question(found->name + " applies to an object: name it as BUCKET/KEY");
  }
  if (found->of_bucket && !found->of_object && (target.bucket.empty() || !target.key.empty())) {
    return bad_question(found->name + " applies to a bucket: name it, without a key");
  }
  return found->name;
}

}  // namespace strata::app
