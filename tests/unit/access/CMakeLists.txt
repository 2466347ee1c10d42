strata_tests(test_access LABELS unit DEPS common_access common_codec common_base)
