file(READ profiles.json profiles)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS profiles.json)
file(CONFIGURE OUTPUT built_in_profiles.cc @ONLY CONTENT [[
#include "common/gateway/faults/profile.h"
std::string_view strata::faults::built_in_profiles() noexcept { return R"json(@profiles@)json"; }
]])
strata_library(common_gateway_faults SOURCES ${CMAKE_CURRENT_BINARY_DIR}/built_in_profiles.cc DEPS common_gateway
  common_net_http common_runtime_async common_auth_access common_base_codec common_base fmt::fmt
  nlohmann_json::nlohmann_json)
