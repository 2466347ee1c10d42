// --like: option defaults and traits that imitate another server. The defaults replace the option
// table's own, so whatever is given wins over them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace strata::app {

enum class Like : uint8_t { kStrata, kAws, kMinio, kLocalStack, kMoto };

// The behaviour that has no option of its own.
struct LikeTraits {
  bool any_key = false;  // with the built-in credentials, no secret is checked
  // Only STRATA_ROOT_* ends that: neither the AWS_* and MINIO_* pairs nor a proxy do.
  bool keeps_any_key = false;
  bool any_role = false;         // AssumeRole takes a role that does not exist
  bool any_principal = false;    // bucket policies may name unknown principals
  bool any_kms_key = false;      // an unknown key is created at first use
  bool exact_responses = false;  // AWS's wording of errors
  bool omit_legacy_elements = false;
  bool encrypt_always = false;
  bool block_customer_keys = false;
  bool versions_imply_current = false;  // s3:GetObjectVersion allows s3:GetObject
  bool need_restore = false;            // archived objects cannot be read as they are
  bool restore_at_once = false;         // also with a movable clock
};

[[nodiscard]] LikeTraits traits_of(Like like) noexcept;

[[nodiscard]] std::optional<Like> parse_like(std::string_view name) noexcept;

// The option's default under `like`; nullopt: the option table's default applies.
[[nodiscard]] std::optional<std::vector<std::string>> default_like(Like like,
                                                                   std::string_view option);

// The same as a table in Markdown, for docs/reference/configuration.md.
[[nodiscard]] std::string like_markdown();

}  // namespace strata::app
