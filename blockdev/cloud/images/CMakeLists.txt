strata_room(blockdev_cloud_images DEPS blockdev_cloud_disks blockdev_image blockdev_snapshot common_codec
  common_io common_base common_access nlohmann_json::nlohmann_json fmt::fmt)
