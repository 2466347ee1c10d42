strata_library(common_runtime_io DEPS common_base fmt::fmt)
