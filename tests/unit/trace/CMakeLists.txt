strata_tests(test_trace LABELS unit DEPS blockdev_crash_test_trace blockdev_crash_test_model common_runtime_harness
  common_base fmt::fmt)
