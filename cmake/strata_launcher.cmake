# What the compiler is started through: ccache, and a faster allocator.
set(launcher "")

# With tcmalloc, GCC takes 5 % less time and clang 9 %. Only the system's own compiler can load the system's library.
find_library(STRATA_COMPILER_ALLOCATOR libtcmalloc_minimal.so.4 PATHS /usr/lib/${CMAKE_LIBRARY_ARCHITECTURE}
  NO_DEFAULT_PATH)
if(EXISTS "${STRATA_COMPILER_ALLOCATOR}" AND CMAKE_CXX_COMPILER MATCHES "^/usr/bin/" AND NOT CMAKE_CROSSCOMPILING)
  list(APPEND launcher LD_PRELOAD=${STRATA_COMPILER_ALLOCATOR})
endif()

find_program(STRATA_CCACHE ccache)
if(STRATA_CCACHE)
  # Else ccache passes over whatever uses a precompiled header.
  list(APPEND launcher CCACHE_SLOPPINESS=pch_defines,time_macros)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    list(APPEND launcher CCACHE_PCH_EXTSUM=1)  # see strata_precompiled.cmake
    # CMake's own form passes the path by -Xclang, where ccache does not make it relative.
    set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -include <PCH_HEADER>)
  elseif(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # ccache goes by the compiler's name. If that is a script called c++, checkouts would share no objects.
    list(APPEND launcher CCACHE_COMPILERTYPE=gcc)
  endif()
  # Checkouts share objects. But ccache 4.7 leaves a path that needs escaping in the dependency file, and another
  # checkout would then watch this one's sources for changes in place of its own.
  if(CMAKE_SOURCE_DIR MATCHES "^[A-Za-z0-9_./+-]+$")
    list(APPEND launcher CCACHE_BASEDIR=${CMAKE_SOURCE_DIR})
  endif()
  list(APPEND launcher ${STRATA_CCACHE})
endif()

if(STRATA_CCACHE OR (launcher AND NOT CMAKE_CXX_COMPILER_LAUNCHER))
  set(CMAKE_CXX_COMPILER_LAUNCHER env ${launcher})
endif()
