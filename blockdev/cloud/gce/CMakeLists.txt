strata_room(blockdev_cloud_gce DEPS blockdev_cloud_disks common_access blockdev_volume common_http common_digest
  common_codec common_base common_front blockdev_cloud_wire nlohmann_json::nlohmann_json fmt::fmt PkgConfig::RE2)
