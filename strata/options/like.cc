// The table of defaults for each value of --like.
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
constexpr std::array<LikeName, 4> kLikeNames = {{
    {"strata", Like::kStrata},
    {"aws", Like::kAws},
    {"minio", Like::kMinio},
    {"localstack", Like::kLocalStack},
}};

struct LikeDefault {
  Like like;
  std::string_view option;
  std::string_view value;  // items of a list are parted by commas
};
constexpr std::array<LikeDefault, 12> kLikeDefaults = {{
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
}};

}  // namespace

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
        options += fmt::format("{}`--{} {}`", options.empty() ? "" : " ", row.option, item);
      }
    }
    if (options.empty()) options = "the defaults of the table above";
    out += fmt::format("| `{}` | {} |\n", name.name, options);
  }
  return out;
}

}  // namespace strata::app
