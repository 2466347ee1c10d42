// The defaults and traits for each value of --like.
#include "strata/options/like.h"

#include <fmt/format.h>

#include <array>

#include "strata/options/options.h"

namespace strata::app {
namespace {

struct LikeName {
  std::string_view name;
  Like like;
};
constexpr std::array<LikeName, 5> kLikeNames = {{
    {"strata", Like::kStrata},
    {"aws", Like::kAws},
    {"minio", Like::kMinio},
    {"localstack", Like::kLocalStack},
    {"moto", Like::kMoto},
}};

struct LikeDefault {
  Like like;
  std::string_view option;
  std::string_view value;  // items of a list are parted by commas
};
constexpr auto kLikeDefaults = std::to_array<LikeDefault>({
    {Like::kAws, "region", "us-east-1"},
    {Like::kAws, "s3-checks", "strict"},
    {Like::kAws, "sigv2", "off"},
    {Like::kAws, "cors", "off"},
    {Like::kMinio, "new-buckets", "open"},
    {Like::kMinio, "s3-checks", "lenient"},
    {Like::kMinio, "list-buckets", "usable"},
    {Like::kLocalStack, "s3", "127.0.0.1:4566"},
    {Like::kLocalStack, "domain", "localhost,s3.localhost.localstack.cloud"},
    {Like::kLocalStack, "s3-checks", "strict"},
    {Like::kLocalStack, "new-buckets", "open"},
    {Like::kLocalStack, "account", "000000000000"},
    {Like::kMoto, "temporary", "on"},
    {Like::kMoto, "testing", "on"},
    {Like::kMoto, "s3", "127.0.0.1:5000"},
    {Like::kMoto, "admin", "off"},
    {Like::kMoto, "nbd", "off"},
    {Like::kMoto, "s3-checks", "strict"},
    {Like::kMoto, "new-buckets", "open"},
    {Like::kMoto, "account", "123456789012"},
});

}  // namespace

LikeTraits traits_of(Like like) noexcept {
  switch (like) {
    case Like::kAws:
      return {.exact_responses = true,
              .omit_legacy_elements = true,
              .encrypt_always = true,
              .block_customer_keys = true,
              .need_restore = true};
    case Like::kMinio:
      return {.any_role = true, .versions_imply_current = true};
    case Like::kLocalStack:
      return {.any_key = true,
              .any_role = true,
              .any_principal = true,
              .any_kms_key = true,
              .exact_responses = true,
              .omit_legacy_elements = true,
              .encrypt_always = true,
              .need_restore = true,
              .restore_at_once = true};
    case Like::kMoto:
      return {.any_key = true,
              .keeps_any_key = true,
              .any_role = true,
              .any_principal = true,
              .any_kms_key = true,
              .exact_responses = true,
              .need_restore = true,
              .restore_at_once = true};
    case Like::kStrata:
      break;
  }
  return {};
}

std::optional<Like> parse_like(std::string_view name) noexcept {
  for (const LikeName& row : kLikeNames) {
    if (row.name == name) return row.like;
  }
  return std::nullopt;
}

std::optional<std::vector<std::string>> default_like(Like like, std::string_view option) {
  for (const LikeDefault& row : kLikeDefaults) {
    if (row.like == like && row.option == option) return split_list(row.value);
  }
  return std::nullopt;
}

std::string like_markdown() {
  std::string out = "| `--like` | stands for |\n|---|---|\n";
  for (const LikeName& name : kLikeNames) {
    std::string options;
    for (const LikeDefault& row : kLikeDefaults) {
      if (row.like != name.like) continue;
      for (const std::string& item : split_list(row.value)) {
        const std::string value = item == "on" ? "" : " " + item;  // a switch takes none
        options += fmt::format("{}`--{}{}`", options.empty() ? "" : " ", row.option, value);
      }
    }
    if (options.empty()) options = "Strata's own defaults";
    out += fmt::format("| `{}` | {} |\n", name.name, options);
  }
  return out;
}

}  // namespace strata::app
