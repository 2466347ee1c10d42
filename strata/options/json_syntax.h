// Words a syntax error in a JSON file that an option names.
#pragma once

#include <string>
#include <string_view>

#include "common/base/codec/json_reader.h"

namespace strata::app {

// "line 3: not valid JSON"; empty if the syntax is right or a limit is exceeded. The parser's own
// text is left out: it may quote a secret.
[[nodiscard]] std::string json_syntax_error(std::string_view text, const codec::JsonLimits& limits);

}  // namespace strata::app
