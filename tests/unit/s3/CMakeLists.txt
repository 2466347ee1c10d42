strata_tests(test_s3 LABELS unit DEPS objstore_s3 objstore_object objstore_iam common_front common_access common_http
  common_sigv4 common_digest common_codec common_async common_ring common_io common_base)
