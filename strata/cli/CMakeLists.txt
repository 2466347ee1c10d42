strata_room(strata_cli DEPS strata_control strata_attach strata_offline strata_base objstore_object_records common_worker common_front common_cost
  blockdev_exports blockdev_volume blockdev_vhost_user blockdev_ublk common_io common_base common_codec blockdev_host strata_version
  common_emulation objstore_hooks objstore_events
  CLI11::CLI11 nlohmann_json::nlohmann_json fmt::fmt)
