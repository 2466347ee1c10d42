strata_room(strata_init COLD DEPS strata_control strata_options objstore_iam common_sigv4 common_http common_codec
  blockdev_volume common_digest common_io common_base common_front nlohmann_json::nlohmann_json
  tomlplusplus::tomlplusplus fmt::fmt)
