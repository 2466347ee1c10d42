strata_tests(test_ring BOTH_ENGINES LABELS unit DEPS common_runtime_ring common_base)
