strata_room(strata_options DEPS objstore_hooks objstore_replica blockdev_nbd common_ring common_io common_base common_http
  common_codec tomlplusplus::tomlplusplus fmt::fmt)
