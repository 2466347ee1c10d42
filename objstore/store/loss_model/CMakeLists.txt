strata_library(objstore_store_loss_model DEPS common_base nlohmann_json::nlohmann_json fmt::fmt)
