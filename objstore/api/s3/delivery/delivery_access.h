// The identities in which the server writes replicas, access logs and inventories, and what they
// may do. README.md has the rules.
//
// Thread rule: any loop. A task's arguments outlive it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "objstore/api/s3/call/operations.h"
#include "objstore/api/shared/permission.h"

namespace strata::s3 {

inline constexpr std::string_view kS3ServicePrincipal = "s3.amazonaws.com";
inline constexpr std::string_view kLogServicePrincipal = "logging.s3.amazonaws.com";

// Adds kSetByElement if the caller is the bucket's root user and checks are not strict.
void note_who_configures(const Call& call, codec::XmlElement& configuration);
// InvalidArgument for what is no role's ARN; AccessDenied unless the caller may pass it to S3.
[[nodiscard]] Status check_pass_role(const Call& call, std::string_view arn);
// kPermissionDenied unless the role is of the source's account and trusts S3.
[[nodiscard]] Result<access::Caller> assume_replication_role(const Service& service,
                                                             const BucketRules& source,
                                                             const std::string& arn,
                                                             std::string_view set_by);

// The condition values of a write with this encryption.
[[nodiscard]] api::ConditionValues encryption_terms(
    const std::optional<encryption::Choice>& choice);
// A requester without a connection. The arguments outlive the result.
[[nodiscard]] api::Requester delivery_requester(const Service& service, const access::Caller& who);

// kPermissionDenied unless `account` is empty or owns the bucket.
[[nodiscard]] async::Task<Result<api::Bucket>> find_delivery_bucket(const Service& service,
                                                                    const std::string& name,
                                                                    const std::string& account);

// Where a service of S3 puts its files about a bucket.
struct FileDelivery {
  std::string_view principal{};
  BucketRules source{};
  std::string set_by{};
  std::string bucket{};
  std::string account{};                           // that must own the bucket; empty: any
  std::optional<encryption::Choice> encryption{};  // absent: the bucket's default
  std::vector<access::Grant> grants{};
};
[[nodiscard]] async::Task<Status> deliver_file(const Service& service, const FileDelivery& to,
                                               std::string key, std::string_view content_type,
                                               std::string_view content);

// Whether a delivery that failed with this error would fail again until somebody changes a setting.
[[nodiscard]] bool is_lasting_failure(const Error& error) noexcept;

}  // namespace strata::s3
