strata_tests(test_metrics LABELS unit DEPS common_base_metrics common_base)
