strata_room(common_access DEPS common_codec common_base nlohmann_json::nlohmann_json)
