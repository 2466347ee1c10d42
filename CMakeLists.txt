cmake_minimum_required(VERSION 3.25)
project(strata VERSION 0.2.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

option(STRATA_TESTS "Build the tests" ON)
option(STRATA_FUZZ "Build the fuzz targets (needs clang)" OFF)
set(STRATA_SANITIZE "" CACHE STRING "Sanitizers to build with, as for -fsanitize=")

find_program(STRATA_CCACHE ccache)
if(STRATA_CCACHE)
  # Else ccache passes over whatever uses a precompiled header.
  set(ccache_settings CCACHE_SLOPPINESS=pch_defines,time_macros)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    list(APPEND ccache_settings CCACHE_PCH_EXTSUM=1)  # see strata_precompiled.cmake
    # CMake's own form passes the path by -Xclang, where ccache does not make it relative.
    set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -include <PCH_HEADER>)
  endif()
  # Checkouts share objects. But ccache 4.7 leaves a path that needs escaping in the dependency file, and another
  # checkout would then watch this one's sources for changes in place of its own.
  if(CMAKE_SOURCE_DIR MATCHES "^[A-Za-z0-9_./+-]+$")
    list(APPEND ccache_settings CCACHE_BASEDIR=${CMAKE_SOURCE_DIR})
  endif()
  set(CMAKE_CXX_COMPILER_LAUNCHER env ${ccache_settings} ${STRATA_CCACHE})
endif()

list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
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
