strata_tests(test_gcs LABELS unit DEPS objstore_gcs objstore_s3 objstore_object objstore_iam common_access common_front
  common_http common_sigv4 common_digest common_codec common_async common_ring common_io common_base)
if(TARGET test_gcs)
  target_compile_definitions(test_gcs PRIVATE STRATA_DOCS="${CMAKE_SOURCE_DIR}/docs")
endif()
