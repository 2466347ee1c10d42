strata_tests(test_azure LABELS unit DEPS objstore_azure objstore_azure_container objstore_azure_blob objstore_azure_call
  objstore_azure_request objstore_wire objstore_iam objstore_object common_front common_access
  common_http common_digest common_codec common_async common_io common_base)
if(TARGET test_azure)
  target_compile_definitions(test_azure PRIVATE STRATA_DOCS="${CMAKE_SOURCE_DIR}/docs")
endif()
