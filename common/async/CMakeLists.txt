strata_room(common_async DEPS common_ring common_io common_base fmt::fmt)
