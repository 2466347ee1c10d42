strata_tests(test_host LABELS unit DEPS blockdev_host common_io common_base)
