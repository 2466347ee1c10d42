strata_room(blockdev_cloud_ec2 COLD DEPS blockdev_cloud_images blockdev_cloud_disks objstore_s3_request objstore_iam
  objstore_encryption common_access common_async common_digest common_codec common_base nlohmann_json::nlohmann_json
  fmt::fmt)
