strata_library(blockdev_crash_test_model DEPS common_base fmt::fmt)
