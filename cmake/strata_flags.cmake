# Flags for every target: frame pointers stay for profilers, and warnings are errors where the project is
# tested. Other distributions' compilers and headers may warn of more.
cmake_host_system_information(RESULT distribution QUERY DISTRIB_INFO)
if("${distribution_ID}${distribution_VERSION_ID}" STREQUAL "debian12")
  set(tested_here ON)
else()
  set(tested_here OFF)
endif()
option(STRATA_WERROR "Take warnings for errors (default: on Debian 12)" ${tested_here})
find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)

add_library(strata_flags INTERFACE)
target_include_directories(strata_flags INTERFACE ${CMAKE_SOURCE_DIR})
target_compile_options(strata_flags INTERFACE
  -Wall -Wextra -Wshadow -Wconversion -Wno-sign-conversion -Woverloaded-virtual
  $<$<BOOL:${STRATA_WERROR}>:-Werror> -fno-omit-frame-pointer)
# A failed check names its file from the top of the checkout, wherever the program was built.
# ccache makes the paths relative.
file(RELATIVE_PATH relative_source ${CMAKE_BINARY_DIR} ${CMAKE_SOURCE_DIR}/CMakeLists.txt)
cmake_path(REMOVE_FILENAME relative_source)
target_compile_options(strata_flags INTERFACE
  -fmacro-prefix-map=${CMAKE_SOURCE_DIR}/= -fmacro-prefix-map=${relative_source}=)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # GCC 12 reports these inside the standard library and coroutine frames where nothing is wrong.
  target_compile_options(strata_flags INTERFACE
    -fcoroutines -Wno-maybe-uninitialized -Wno-restrict -Wno-stringop-overflow -Wno-array-bounds
    -Wno-stringop-overread -Wno-free-nonheap-object)
  # By default GCC collects its garbage from 128 MiB on, which takes a tenth of its time here.
  target_compile_options(strata_flags INTERFACE --param=ggc-min-heapsize=524288)
  if(STRATA_CCACHE)  # so that it sees which precompiled header is used
    target_compile_options(strata_flags INTERFACE -fpch-preprocess)
  endif()
  if(CMAKE_UNITY_BUILD OR STRATA_GROUP_UNEDITED)  # what a class keeps in an unnamed namespace is then included
    target_compile_options(strata_flags INTERFACE -Wno-subobject-linkage)
  endif()
else()
  # Clang reports std::get_temporary_buffer inside GCC 12's own std::stable_sort.
  target_compile_options(strata_flags INTERFACE -Wno-deprecated-declarations)
endif()
target_link_libraries(strata_flags INTERFACE Threads::Threads)

if(STRATA_SANITIZE)
  target_compile_options(strata_flags INTERFACE -fsanitize=${STRATA_SANITIZE} -fno-sanitize-recover=all)
  target_link_options(strata_flags INTERFACE -fsanitize=${STRATA_SANITIZE})
  # Else the debug information names the build folder, and checkouts share no objects through ccache.
  target_compile_options(strata_flags INTERFACE -fdebug-prefix-map=${CMAKE_BINARY_DIR}=.)
  # GCC and clang announce a sanitizer in different ways.
  if(STRATA_SANITIZE MATCHES "address")
    target_compile_definitions(strata_flags INTERFACE STRATA_ASAN)
  elseif(STRATA_SANITIZE MATCHES "thread")
    target_compile_definitions(strata_flags INTERFACE STRATA_TSAN)
  endif()
endif()
