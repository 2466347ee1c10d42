strata_room(strata_base DEPS strata_options common_http common_codec common_async common_io common_base CLI11::CLI11
  nlohmann_json::nlohmann_json fmt::fmt)
