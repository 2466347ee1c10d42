strata_library(common_net_ceph DEPS common_runtime_async common_base_codec common_base
  nlohmann_json::nlohmann_json fmt::fmt)
