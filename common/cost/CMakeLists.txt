# The comparison's price file is the program's too.
set(price_file ${CMAKE_SOURCE_DIR}/bench/compare/prices.toml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${price_file})
file(READ ${price_file} price_text)
file(CONFIGURE OUTPUT built_in_prices.cc @ONLY CONTENT [[
#include "common/cost/prices.h"

std::string_view strata::cost::built_in_prices() { return R"toml(@price_text@)toml"; }
]])
strata_room(common_cost SOURCES ${CMAKE_CURRENT_BINARY_DIR}/built_in_prices.cc
  DEPS common_front common_http common_io common_codec common_base tomlplusplus::tomlplusplus
  nlohmann_json::nlohmann_json fmt::fmt)
