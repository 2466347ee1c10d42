find_package(OpenSSL REQUIRED)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(ISAL REQUIRED IMPORTED_TARGET libisal)
strata_library(common_base_digest DEPS common_base OpenSSL::Crypto PkgConfig::XXHASH PkgConfig::ISAL)
# Its loops are unrolled and scheduled by hand-written vectors: a fifth faster so, and alone.
set_source_files_properties(md5_lanes.cc DIRECTORY . ${CMAKE_SOURCE_DIR}
  PROPERTIES COMPILE_OPTIONS -O3 SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)
# xxHash can pick the processor's vector instructions at run time, on x86-64 and where its package was built for that.
include(CheckCXXSymbolExists)
set(CMAKE_REQUIRED_LIBRARIES PkgConfig::XXHASH)
check_cxx_symbol_exists(XXH3_64bits_dispatch xxh_x86dispatch.h STRATA_XXH_DISPATCH)
if(STRATA_XXH_DISPATCH)
  set_property(TARGET PkgConfig::XXHASH APPEND PROPERTY INTERFACE_COMPILE_DEFINITIONS STRATA_XXH_DISPATCH)
endif()
