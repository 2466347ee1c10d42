strata_room(common_zip DEPS common_digest common_base)
