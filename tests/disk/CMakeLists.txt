strata_room(test_disk HOT DEPS common_io common_base)
