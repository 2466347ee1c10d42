strata_room(objstore_transfer DEPS objstore_object_records objstore_replica common_worker common_io
  common_digest common_async common_base fmt::fmt)
