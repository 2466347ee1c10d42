// Parses and formats credentials and their scopes.
#include "common/auth/sigv4/scope.h"

#include <algorithm>
#include <array>
#include <optional>

#include "common/auth/sigv4/error_variants.h"
#include "common/auth/sigv4/grammar.h"
#include "common/base/error_values.h"
#include "common/base/moto_mode.h"
#include "common/base/strings.h"

namespace strata::sigv4 {
namespace {

constexpr std::string_view kTerminator = "aws4_request";
constexpr size_t kDateBytes = 8;
constexpr std::string_view kLabelSigns = "-_";

// Letters, digits and '-': what regions and services are made of.
bool is_label(std::string_view text, size_t bytes_max, std::string_view signs = kLabelSigns) {
  return !text.empty() && text.size() <= bytes_max && is_alphanumeric_or(text, signs);
}

// Printable ASCII without the characters that separate fields.
bool is_access_key(std::string_view text) {
  return !text.empty() && text.size() <= kAccessKeyBytesMax &&
         std::all_of(text.begin(), text.end(), [](char c) {
           return c > ' ' && c < '\x7f' && c != '/' && c != '=' && c != ',';
         });
}

// Exactly five parts between slashes.
std::optional<std::array<std::string_view, 5>> split_credential(std::string_view text) {
  std::array<std::string_view, 5> parts;
  for (size_t i = 0; i < parts.size(); ++i) {
    const size_t slash = text.find('/');
    if ((slash == text.npos) != (i + 1 == parts.size())) return std::nullopt;
    parts[i] = text.substr(0, slash);
    if (slash != text.npos) text.remove_prefix(slash + 1);
  }
  return parts;
}

// Takes a malformed access key off the front of a credential. Such a key may hold slashes, so the
// scope is counted from the end.
std::optional<std::string_view> take_malformed_key(std::string_view& text) {
  constexpr int kScopeParts = 4;
  std::string_view key = text;
  for (int i = 0; i < kScopeParts; ++i) {
    const size_t slash = key.rfind('/');
    if (slash == key.npos) return std::nullopt;
    key = key.substr(0, slash);
  }
  if (is_access_key(key)) return std::nullopt;
  text.remove_prefix(key.size());
  return key;
}

// A long one may be a secret in the wrong place, and is cut.
std::string describe_malformed_key(std::string_view key) {
  constexpr size_t kShownBytesMax = 32;
  if (key.empty()) return "an empty access key";
  const bool cut = key.size() > kShownBytesMax;
  return joined(
      {"the malformed access key \"", cut ? key.substr(0, 4) : key, cut ? "...\"" : "\""});
}

}  // namespace

std::string Scope::to_string() const {
  return joined({date, "/", region, "/", service, "/", kTerminator});
}

std::string Credential::to_string() const {
  return access_key + "/" + scope.to_string();
}

Result<Credential> parse_credential(std::string_view text, std::string_view reason) {
  const auto refuse = [reason](std::string message) {
    return Error(Code::kInvalidArgument, reason, std::move(message));
  };
  std::string mended;
  if (const auto key = moto_mode::is_on() ? take_malformed_key(text) : std::nullopt) {
    TRY(moto_mode::waive(refuse("the credential's access key is not valid"),
                         describe_malformed_key(*key)));
    mended = joined({"malformed", text});  // like any unknown key, it stands for the owner
    text = mended;
  }
  const auto parts = split_credential(text);
  if (!parts) {
    return refuse("the credential must be ACCESS_KEY/YYYYMMDD/REGION/SERVICE/aws4_request")
        .with(error_value::kVariant, variant::kMalformedCredential);
  }
  const auto [access_key, date, region, service, terminator] = *parts;
  if (!is_access_key(access_key)) return refuse("the credential's access key is not valid");
  if (date.size() != kDateBytes || !std::all_of(date.begin(), date.end(), is_digit)) {
    return refuse("the credential's date must be YYYYMMDD");
  }
  // MinIO's libraries name no region when they ask for temporary keys, or make admin calls.
  // Nor do IAM clients that were set up for Ceph's gateway.
  const bool may_lack_region = region.empty() && is_one_of(service, {"sts", "s3", "iam"});
  // Haskell's library puts the server's host name there. S3 decides whether to take that.
  const std::string_view signs = service == "s3" ? "-_." : kLabelSigns;
  if (!may_lack_region && !is_label(region, kRegionBytesMax, signs)) {
    return refuse("the credential's region is not valid");
  }
  if (!is_label(service, kServiceBytesMax)) return refuse("the credential's service is not valid");
  if (terminator != kTerminator) return refuse("the credential must end in aws4_request");
  return Credential{.access_key = std::string(access_key),
                    .scope = {.date = std::string(date),
                              .region = std::string(region),
                              .service = std::string(service)}};
}

}  // namespace strata::sigv4
