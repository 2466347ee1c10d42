strata_tests(test_io LABELS unit DEPS common_runtime_io common_base)
