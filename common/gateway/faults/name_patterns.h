// Matches a rule's patterns against the names of buckets, keys and callers. An empty pattern
// matches every name.
#pragma once

#include <string_view>

namespace strata::faults {

// A bucket's name has no capitals, so "Demo" can only mean demo.
[[nodiscard]] bool bucket_matches(std::string_view pattern, std::string_view bucket);

// "/logs/*" usually means the key logs/a, but /logs/a is a key too. "/*" means only the latter.
[[nodiscard]] bool key_matches(std::string_view pattern, std::string_view key);

// The whole ARN, or its end as the trace shows it: "root", "user/alice", "role/*". "user*" means
// the names that begin so, and not every user.
[[nodiscard]] bool arn_matches(std::string_view pattern, std::string_view arn);

}  // namespace strata::faults
