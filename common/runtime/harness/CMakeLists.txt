strata_library(common_runtime_harness DEPS common_base fmt::fmt)
