// Call: an authenticated and decrypted admin call, and what the operations share.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/codec/json.h"
#include "common/base/codec/json_reader.h"
#include "objstore/api/s3/request/parsed_request.h"
#include "objstore/services/iam/api_call.h"
#include "objstore/services/iam/directory.h"
#include "objstore/services/iam/revocation.h"

namespace strata::minio_admin {

using Json = nlohmann::json;

// MinIO's error codes; each is the reason of an Error.
namespace code {
inline constexpr std::string_view kPrefix = "XMinio";
inline constexpr std::string_view kAlreadyApplied = "XMinioAdminPolicyChangeAlreadyApplied";
inline constexpr std::string_view kBadJson = "XMinioAdminConfigBadJSON";
inline constexpr std::string_view kConfigError = "XMinioConfigError";
inline constexpr std::string_view kGroupNotEmpty = "XMinioAdminGroupNotEmpty";
inline constexpr std::string_view kInvalidAccessKey = "XMinioAdminInvalidAccessKey";
inline constexpr std::string_view kInvalidArgument = "XMinioAdminInvalidArgument";
inline constexpr std::string_view kInvalidCredentials = "XMinioInvalidIAMCredentials";
inline constexpr std::string_view kInvalidSecretKey = "XMinioAdminInvalidSecretKey";
inline constexpr std::string_view kMalformedPolicy = "XMinioMalformedIAMPolicy";
inline constexpr std::string_view kNoSuchGroup = "XMinioAdminNoSuchGroup";
inline constexpr std::string_view kNoSuchPolicy = "XMinioAdminNoSuchPolicy";
inline constexpr std::string_view kNoSuchUser = "XMinioAdminNoSuchUser";
inline constexpr std::string_view kPolicyInUse = "XMinioIAMPolicyInUse";
inline constexpr std::string_view kServiceAccountNotAllowed = "XMinioIAMServiceAccountNotAllowed";
}  // namespace code

inline constexpr codec::JsonLimits kBodyLimits{
    .bytes_max = 64 * kKiB, .depth_max = 16, .values_max = 10'000};

using iam::kServiceAccountPath;

[[nodiscard]] gateway::Response json_response(const Json& body);
[[nodiscard]] Error bad_request(std::string_view code, std::string message);
// Fails if `count` of `what` are more than `most`.
[[nodiscard]] Status check_quota(size_t count, size_t most, std::string_view what);
[[nodiscard]] Status check_key(const iam::AccessKey& key);
// "enabled" or "on", "disabled" or "off".
[[nodiscard]] Result<bool> parse_enabled(std::string_view status);

struct Call {
  const s3::Query& query;
  std::string_view body;
  const access::Principal& caller;
  bool self_only;  // no policy allows the call, so it may concern only the calling user
  const iam::Directory& directory;
  const iam::State& state;  // the draft itself, in a mutating operation
  iam::State* draft;        // null in a read-only operation
  int64_t now_ms;
  int64_t clock_offset_ms;  // how far now_ms is ahead of the caller's clock
  RandomSource& random;

  [[nodiscard]] const std::string& account() const noexcept { return caller.account; }
  // All values of a repeated query parameter.
  [[nodiscard]] std::vector<std::string> values(std::string_view parameter) const;

  template <typename T>
  [[nodiscard]] Result<T> read_body() const {
    Result<T> read = codec::decode_json<T>(body, kBodyLimits);
    if (!read.ok()) return bad_request(code::kBadJson, read.error().message);
    return read;
  }

  // Every operation that users may call for themselves must call this or need_user().
  [[nodiscard]] Status check_access_to(std::string_view user) const;
  [[nodiscard]] Result<iam::User> need_user(std::string_view name) const;
  [[nodiscard]] Result<iam::UserGroup> need_group(std::string_view name) const;
  [[nodiscard]] std::vector<const iam::User*> users() const;
  [[nodiscard]] std::vector<const iam::UserGroup*> groups() const;
  [[nodiscard]] bool key_is_taken(std::string_view access_key) const;

  // These check name and quota, and store nothing.
  [[nodiscard]] Result<iam::User> new_user(std::string_view name) const;
  [[nodiscard]] Result<iam::UserGroup> new_group(std::string_view name) const;
  [[nodiscard]] Result<iam::ManagedPolicy> new_policy(std::string_view name) const;
};

}  // namespace strata::minio_admin
