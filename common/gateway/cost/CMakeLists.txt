# The comparison's price file is the program's too.
set(price_file ${CMAKE_SOURCE_DIR}/bench/compare/prices.toml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${price_file})
file(READ ${price_file} price_text)
file(CONFIGURE OUTPUT built_in_prices.cc @ONLY CONTENT [[
#include "common/gateway/cost/prices.h"

std::string_view strata::cost::built_in_prices() { return R"toml(@price_text@)toml"; }
]])
strata_library(common_gateway_cost SOURCES ${CMAKE_CURRENT_BINARY_DIR}/built_in_prices.cc DEPS common_gateway
  common_net_http common_runtime_io common_base_codec common_base tomlplusplus::tomlplusplus
  nlohmann_json::nlohmann_json fmt::fmt)
