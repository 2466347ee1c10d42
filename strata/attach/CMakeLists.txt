strata_room(strata_attach DEPS strata_base blockdev_volume blockdev_ublk common_io common_base common_codec
  blockdev_host blockdev_exports blockdev_cloud_disks nlohmann_json::nlohmann_json fmt::fmt)
