strata_room(objstore_durability DEPS common_base nlohmann_json::nlohmann_json fmt::fmt)
