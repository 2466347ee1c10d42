# Looks for every library once, so that one message names all that are missing. The folders ask for theirs again.
set(missing "")
macro(strata_need found what)
  if(NOT ${found})
    string(APPEND missing "\n  ${what}")
  endif()
endmacro()

foreach(package OpenSSL CURL fmt spdlog nlohmann_json pugixml CLI11 RocksDB prometheus-cpp)
  find_package(${package} QUIET)
  strata_need(${package}_FOUND ${package})
endforeach()
foreach(module liburing libxxhash libisal libtcmalloc_minimal)
  pkg_check_modules(has_${module} QUIET ${module})
  strata_need(has_${module}_FOUND "${module} (by pkg-config)")
endforeach()
pkg_check_modules(RE2 QUIET IMPORTED_TARGET GLOBAL re2)
strata_need(RE2_FOUND "re2 (by pkg-config)")
# Its -pthread would keep the precompiled headers from being used; the C library has had the threads since 2.34.
set_property(TARGET PkgConfig::RE2 PROPERTY INTERFACE_COMPILE_OPTIONS "")
if(OPENSSL_VERSION VERSION_LESS 3.2)  # later ones have Argon2 themselves
  pkg_check_modules(ARGON2 QUIET IMPORTED_TARGET GLOBAL libargon2)
  strata_need(ARGON2_FOUND "libargon2 (by pkg-config)")
endif()
# Some distributions describe toml++ to pkg-config only, others to CMake only.
pkg_check_modules(TOMLPP QUIET IMPORTED_TARGET GLOBAL tomlplusplus)
if(TOMLPP_FOUND)
  add_library(tomlplusplus::tomlplusplus ALIAS PkgConfig::TOMLPP)
else()
  find_package(tomlplusplus QUIET CONFIG)
  strata_need(tomlplusplus_FOUND "toml++")
endif()
find_path(STRATA_BOOST_HEADERS boost/beast/version.hpp)
strata_need(STRATA_BOOST_HEADERS "Boost's headers")
# Ceph's libraries are loaded at run time; only their headers are needed, and only for Ceph. The compiler is asked,
# because CMake would also find those of a system that the compiler does not use.
include(CheckCXXSourceCompiles)
check_cxx_source_compiles("#include <rbd/librbd.h>
  int main() { return RBD_WRITE_ZEROES_FLAG_THICK_PROVISION; }" STRATA_CEPH_HEADERS)
if(NOT STRATA_CEPH_HEADERS)
  message(STATUS "The headers of librados and librbd (Ceph 16 or later) are missing: building without Ceph")
  target_compile_definitions(strata_flags INTERFACE STRATA_WITHOUT_CEPH)
  unset(STRATA_CEPH_HEADERS CACHE)  # the next configuration looks again
endif()
if(STRATA_TESTS)
  foreach(package GTest rapidcheck)
    find_package(${package} QUIET)
    strata_need(${package}_FOUND "${package} (for the tests)")
  endforeach()
endif()
if(missing)
  message(FATAL_ERROR "These libraries, or their development files, are missing:${missing}\n"
    "Install them, or name their prefix in CMAKE_PREFIX_PATH. docs/internals/building.md has the packages' names.")
endif()
