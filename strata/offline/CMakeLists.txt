strata_room(strata_offline DEPS strata_base objstore_object_records objstore_iam objstore_durability
  objstore_salvage objstore_drive common_worker blockdev_crash blockdev_volume common_io common_base common_codec CLI11::CLI11
  nlohmann_json::nlohmann_json fmt::fmt)
