find_package(pugixml REQUIRED)
pkg_check_modules(ISAL REQUIRED IMPORTED_TARGET libisal)
strata_library(common_base_codec DEPS common_base pugixml::pugixml PkgConfig::ISAL nlohmann_json::nlohmann_json
  tomlplusplus::tomlplusplus fmt::fmt)
