strata_tests(test_front LABELS unit DEPS common_front common_access common_http common_metrics common_async common_ring
  common_base)
