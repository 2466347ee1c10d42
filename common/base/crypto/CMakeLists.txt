find_package(OpenSSL REQUIRED)
strata_library(common_base_crypto DEPS common_base OpenSSL::Crypto)
