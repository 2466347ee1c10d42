strata_room(blockdev_cloud_disks DEPS common_access common_crypto blockdev_snapshot blockdev_chunks
  blockdev_volume common_worker common_codec common_io common_base blockdev_host blockdev_exports
  nlohmann_json::nlohmann_json fmt::fmt)
