// Reads the account and region in a bucket's name, and compares them with the request.
#include "objstore/api/s3/bucket/bucket_namespace.h"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <utility>

#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "objstore/api/s3/request/error_variants.h"

namespace strata::s3 {
namespace {

constexpr std::string_view kIsRegional =
    "The requested bucket is an account-regional namespace bucket, but";

struct RegionalSuffix {
  std::string_view account;
  std::string_view region;
};

std::optional<RegionalSuffix> regional_suffix(std::string_view name) {
  constexpr std::string_view kEnd = "-an";
  constexpr size_t kDigits = 12;
  if (!name.ends_with(kEnd)) return std::nullopt;
  name.remove_suffix(kEnd.size());
  for (size_t dash = name.rfind('-'); dash != std::string_view::npos && dash > kDigits + 1;
       dash = name.rfind('-', dash - 1)) {
    const std::string_view account = name.substr(dash - kDigits, kDigits);
    if (name[dash - kDigits - 1] == '-' && parse_u64(account)) {
      return RegionalSuffix{account, name.substr(dash + 1)};
    }
  }
  return std::nullopt;
}

Error bad_namespace_header(std::string message) {
  return {Code::kInvalidArgument, "InvalidNamespaceHeader", std::move(message)};
}

Status check_suffix(const RegionalSuffix& named, const RegionalSuffix& own) {
  if (named.account != own.account) {
    return Error(
        Code::kInvalidArgument, "InvalidBucketNamespace",
        fmt::format("{} the requested AWS Account ID '{}' does not match the caller's AWS Account "
                    "ID '{}'. Specify the caller's AWS Account ID in the bucket name.",
                    kIsRegional, named.account, own.account));
  }
  if (named.region == own.region) return {};
  return Error(Code::kInvalidArgument, "InvalidBucketNamespace",
               fmt::format("{} the requested region '{}' does not match the current region '{}'. "
                           "Specify the targeted region in the bucket name.",
                           kIsRegional, named.region, own.region));
}

}  // namespace

Status check_namespace(const Call& call, std::string_view region) {
  const std::string* const asked = call.request.headers().find("x-amz-bucket-namespace");
  const std::optional<RegionalSuffix> named = regional_suffix(call.request.bucket());
  if (asked == nullptr) {
    if (!named || call.service.checks != Checks::kStrict) return {};
    return Error(
               Code::kInvalidArgument, "MissingNamespaceHeader",
               fmt::format("{} your request is missing the required x-amz-bucket-namespace header.",
                           kIsRegional))
        .with(error_value::kVariant, variant::kMissingNamespace);
  }
  if (*asked == "global") {
    if (!named) return {};
    return bad_namespace_header(
        fmt::format("{} the provided x-amz-bucket-namespace header value is global.", kIsRegional));
  }
  if (*asked != "account-regional") {
    return bad_namespace_header(
        fmt::format("The x-amz-bucket-namespace header value {} is not valid. Only "
                    "account-regional or global is supported.",
                    asked->substr(0, 64)));
  }
  const RegionalSuffix own{call.request.caller().account, region};
  if (named) return check_suffix(*named, own);
  return bad_namespace_header(
      fmt::format("The requested bucket name did not include the account-regional namespace "
                  "suffix, but the provided x-amz-bucket-namespace header value is "
                  "account-regional. Specify -{}-{}-an as the bucket name suffix to create a "
                  "bucket in your account-regional namespace, or remove the header.",
                  own.account, own.region));
}

}  // namespace strata::s3
