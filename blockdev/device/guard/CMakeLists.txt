strata_library(blockdev_device_guard DEPS blockdev_device_file common_base fmt::fmt)
