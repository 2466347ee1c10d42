foreach(room request call object bucket xml)
  add_subdirectory(${room})
endforeach()
strata_room(objstore_gcs DEPS objstore_gcs_xml objstore_gcs_object objstore_gcs_bucket objstore_gcs_call
  objstore_gcs_request objstore_settings objstore_object objstore_iam common_http common_async common_io common_base
  common_front)
