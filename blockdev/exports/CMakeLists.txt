strata_room(blockdev_exports DEPS strata_options common_async blockdev_vhost_user blockdev_ublk blockdev_snapshot
  blockdev_volume blockdev_device common_metrics common_io common_codec common_base nlohmann_json::nlohmann_json
  fmt::fmt)
