cmake_minimum_required(VERSION 3.25...4.4)  # the images are built with Debian 12's
project(strata VERSION 0.3.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and scanning would turn off the unity build
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

option(STRATA_TESTS "Build the tests" ON)
option(STRATA_FUZZ "Build the fuzz targets (needs clang)" OFF)
set(STRATA_SANITIZE "" CACHE STRING "Sanitizers to build with, as for -fsanitize=")

list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
include(strata_launcher)
include(strata_edited)
include(strata_flags)
include(strata_dependencies)
include(strata_precompiled)
include(strata_library)
include(strata_units)
include(strata_archives)
include(strata_clangd)

strata_add_libraries(common objstore blockdev)
add_subdirectory(strata program)  # the program itself is built as "strata" beside it
include(strata_install)

if(STRATA_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
if(NOT STRATA_TESTS)
  add_subdirectory(tests/load)  # the benches' own
endif()
if(STRATA_FUZZ)
  add_subdirectory(tests/fuzz)
endif()
