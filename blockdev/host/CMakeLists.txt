strata_room(blockdev_host DEPS common_io common_codec common_base blockdev_nbd blockdev_image
  nlohmann_json::nlohmann_json fmt::fmt)
