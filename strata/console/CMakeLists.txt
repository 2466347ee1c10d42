include(console_page)
strata_room(strata_console DEPS strata_control strata_base objstore_sessions common_http common_sigv4 common_digest common_zip common_codec
  common_async common_io common_base common_front blockdev_host console_page nlohmann_json::nlohmann_json fmt::fmt)
