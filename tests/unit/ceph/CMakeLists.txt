strata_tests(test_ceph LABELS unit DEPS common_net_ceph common_base)
