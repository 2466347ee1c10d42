strata_room(blockdev_transfer DEPS blockdev_snapshot blockdev_volume blockdev_device common_io common_base fmt::fmt)
