foreach(room records)
  add_subdirectory(${room})
endforeach()
strata_room(objstore_object DEPS objstore_object_records objstore_encryption common_worker common_digest common_crypto
  common_codec common_async common_io common_base objstore_replica)
