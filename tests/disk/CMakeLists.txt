strata_library(test_disk HOT DEPS common_runtime_io common_base)
