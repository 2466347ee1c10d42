strata_library(blockdev_api_gce DEPS blockdev_api_resources common_auth_access blockdev_volume common_net_http
  common_base_digest common_base_codec common_base common_gateway blockdev_api_shared nlohmann_json::nlohmann_json
  fmt::fmt PkgConfig::RE2)
