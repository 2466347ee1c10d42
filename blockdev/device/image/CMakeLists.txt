find_package(fmt REQUIRED)
strata_library(blockdev_device_image DEPS common_base_codec common_base_digest common_base fmt::fmt)
