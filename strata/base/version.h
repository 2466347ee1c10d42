// The program's version. The target strata_version defines it, from CMakeLists.txt.
#pragma once

#include <string_view>

namespace strata::app {
inline constexpr std::string_view kVersion = STRATA_VERSION;
}  // namespace strata::app
