// The shape of a key: what is left of it without counters, times, hashes and random ids.
#pragma once

#include <string>
#include <string_view>

namespace strata::fault_test {

inline constexpr size_t kShapeBytesMax = 200;

// "logs/2026-01-31/part-7f3a.gz" gives "logs/#/part-#.gz". The result is printable ASCII without *
// and ?, so it can be matched by a glob.
[[nodiscard]] std::string key_shape(std::string_view key);

}  // namespace strata::fault_test
