file(GLOB tables CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/parameter_tables/*.toml)
set(embed ${CMAKE_SOURCE_DIR}/cmake/embed_parameter_tables.cmake)
add_custom_command(OUTPUT parameter_tables.cc DEPENDS ${tables} ${embed} VERBATIM
  COMMAND ${CMAKE_COMMAND} "-DTABLES=${tables}" -DOUTPUT=parameter_tables.cc -P ${embed})
# Outside the units, so that an edited table compiles nothing else.
add_library(parameter_tables STATIC parameter_tables.cc)

strata_library(common_gateway DEPS common_base_metrics common_net_http common_base_codec common_base
  common_runtime_async common_auth_access common_runtime_io parameter_tables nlohmann_json::nlohmann_json
  tomlplusplus::tomlplusplus fmt::fmt)
