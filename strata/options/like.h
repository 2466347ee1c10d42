// --like: option defaults that imitate AWS, MinIO or LocalStack. They replace the option table's
// own, so whatever is given wins over them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace strata::app {

enum class Like : uint8_t { kStrata, kAws, kMinio, kLocalStack };

[[nodiscard]] std::optional<Like> parse_like(std::string_view name) noexcept;

// The option's default under `like`; nullopt: the option table's default applies.
[[nodiscard]] std::optional<std::vector<std::string>> default_like(Like like,
                                                                   std::string_view option);

// The same as a table in Markdown, for docs/reference/configuration.md.
[[nodiscard]] std::string like_markdown();

}  // namespace strata::app
