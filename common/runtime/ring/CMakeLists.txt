pkg_check_modules(LIBURING REQUIRED IMPORTED_TARGET liburing)
strata_library(common_runtime_ring DEPS common_base PkgConfig::LIBURING fmt::fmt)
