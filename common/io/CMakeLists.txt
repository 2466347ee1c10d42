strata_room(common_io DEPS common_base fmt::fmt)
