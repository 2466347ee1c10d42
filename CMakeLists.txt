cmake_minimum_required(VERSION 3.25)
project(strata VERSION 0.1.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

option(STRATA_TESTS "Build the tests" ON)
option(STRATA_FUZZ "Build the fuzz targets (needs clang)" OFF)
set(STRATA_SANITIZE "" CACHE STRING "Sanitizers to build with, as for -fsanitize=")

find_program(STRATA_CCACHE ccache)
if(STRATA_CCACHE)
  # Without these two, ccache passes over whatever uses a precompiled header, and shares nothing between checkouts.
  set(CMAKE_CXX_COMPILER_LAUNCHER
    env CCACHE_SLOPPINESS=pch_defines,time_macros
    CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} ${STRATA_CCACHE})
endif()

list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
include(strata_flags)
include(strata_dependencies)
include(strata_precompiled)
include(strata_room)
include(strata_units)

add_subdirectory(common)
add_subdirectory(objstore)
add_subdirectory(blockdev)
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
