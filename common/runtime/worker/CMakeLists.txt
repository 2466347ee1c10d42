find_package(fmt REQUIRED)
strata_library(common_runtime_worker DEPS common_runtime_io common_base_codec common_base fmt::fmt)
