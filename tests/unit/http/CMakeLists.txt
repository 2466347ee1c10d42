find_package(OpenSSL REQUIRED)
strata_tests(test_http BOTH_ENGINES LABELS unit DEPS common_net_http common_net_tls common_runtime_async
  common_runtime_ring common_runtime_io common_base OpenSSL::SSL OpenSSL::Crypto)
