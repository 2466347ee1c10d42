strata_library(strata_base DEPS strata_options common_gateway common_net_http common_base_codec common_runtime_async
  common_gateway_faults common_runtime_io common_base CLI11::CLI11 nlohmann_json::nlohmann_json fmt::fmt)
