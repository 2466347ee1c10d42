strata_tests(test_fault LABELS unit DEPS common_runtime_io common_base)
