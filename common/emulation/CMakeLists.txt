file(READ profiles.json profiles)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS profiles.json)
file(CONFIGURE OUTPUT built_in_profiles.cc @ONLY CONTENT [[
#include "common/emulation/profile.h"
std::string_view strata::emulation::built_in_profiles() noexcept { return R"json(@profiles@)json"; }
]])
strata_room(common_emulation SOURCES ${CMAKE_CURRENT_BINARY_DIR}/built_in_profiles.cc
  DEPS common_front common_http common_async common_access common_codec common_base
  fmt::fmt nlohmann_json::nlohmann_json)
