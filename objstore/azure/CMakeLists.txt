foreach(room request call blob container lake)
  add_subdirectory(${room})
endforeach()
strata_room(objstore_azure DEPS objstore_azure_blob objstore_azure_lake objstore_azure_container objstore_azure_call
  objstore_azure_request common_http common_codec common_base common_front objstore_wire)
