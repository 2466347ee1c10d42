strata_room(blockdev_cloud_gce COLD DEPS blockdev_cloud_disks objstore_gcs_request common_access blockdev_volume
  common_http common_async common_digest common_codec common_io common_base common_front nlohmann_json::nlohmann_json
  fmt::fmt)
