strata_library(common_runtime_records DEPS common_runtime_async common_runtime_io common_base_codec common_base
  nlohmann_json::nlohmann_json fmt::fmt)
