find_package(OpenSSL REQUIRED)
strata_tests(test_tls LABELS unit DEPS common_net_tls common_base OpenSSL::SSL OpenSSL::Crypto)
