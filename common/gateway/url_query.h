// Parses URL queries, tolerating the duplicate parameters that trackers and proxies append.
#pragma once

#include <string_view>

#include "common/base/result.h"
#include "common/gateway/parameters.h"

namespace strata::gateway {

// Whether an API gives a parameter of this name a meaning.
using IsKnownName = bool (*)(std::string_view name);

// Like Parameters::parse(), but an unknown name may repeat, and its first value wins. Conditions
// ("if...") and header substitutes ("x-...") always count as known.
[[nodiscard]] Result<Parameters> parse_url_query(std::string_view raw_query, IsKnownName known,
                                                 std::string_view list = {});

// Whether `name` is in the list `words`, separated by single spaces. Ignores case.
[[nodiscard]] bool has_word_any_case(std::string_view words, std::string_view name) noexcept;

}  // namespace strata::gateway
