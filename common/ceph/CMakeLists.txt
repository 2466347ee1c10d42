strata_room(common_ceph DEPS common_async common_codec common_base ${CMAKE_DL_LIBS} nlohmann_json::nlohmann_json fmt::fmt)
