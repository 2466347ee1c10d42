# Headers that nearly every file reads are compiled once. The presets that compile file by file do without, so that a
# missing #include shows there.
option(STRATA_PRECOMPILE "Compile the most used headers once" OFF)

# Clang's precompiled header names the folder that it was made in, so no other checkout can use it. ccache hashes its
# preprocessed text in its place (pch_external_checksum), and checkouts then share the objects.
function(strata_add_header_sum headers)
  set(header ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${headers}.dir/cmake_pch.hxx)
  set(includes "$<TARGET_PROPERTY:${headers},INCLUDE_DIRECTORIES>")
  set_target_properties(${headers} PROPERTIES CXX_COMPILER_LAUNCHER "")
  add_custom_command(OUTPUT ${header}.pch.sum DEPENDS $<TARGET_OBJECTS:${headers}> COMMAND_EXPAND_LISTS VERBATIM
    COMMAND ${CMAKE_CXX_COMPILER} -std=c++${CMAKE_CXX_STANDARD} -x c++ -w -E -P -dD "-I$<JOIN:${includes},;-I>" ${header}
            -o ${header}.pch.sum)
  add_custom_target(${headers}_sum DEPENDS ${header}.pch.sum)
endfunction()

# GCC's passes that cost the first build more than they save at run time, as measured on x86-64. Packages keep them.
# -O2 needs thread-jumps: without it an NBD read takes 15 % more instructions.
function(strata_passes_left_out level result)
  set(passes "")
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64"
     AND CMAKE_CXX_FLAGS_RELEASE STREQUAL "-O2" AND NOT CMAKE_INTERPROCEDURAL_OPTIMIZATION)
    if(level STREQUAL "")
      set(passes schedule-insns2 ipa-icf gcse rerun-cse-after-loop)
    elseif(level STREQUAL "-O1")
      set(passes thread-jumps tree-dominator-opts ipa-modref tree-pta dse forward-propagate)
    endif()
  endif()
  list(TRANSFORM passes PREPEND -fno-)
  set(${result} ${passes} PARENT_SCOPE)
endfunction()

# Gives a target its precompiled headers, and a lower level of optimisation than its preset has. Each level has headers
# of its own, because GCC applies their level to much of the file. TESTS: with GoogleTest's.
# HOT: tests spend much of their time in it, so a build for a sanitizer always optimises it.
#   strata_compile(TARGET [TESTS] [HOT bool] [OPTIMISE -O1 | -Og | -O0])
function(strata_compile target)
  cmake_parse_arguments(ARG "TESTS" "HOT;OPTIMISE" "" ${ARGN})
  if(ARG_HOT AND STRATA_SANITIZE AND CMAKE_BUILD_TYPE STREQUAL "Debug")
    target_compile_options(${target} PRIVATE -O1 -fno-optimize-sibling-calls)
    return()
  endif()
  if(NOT CMAKE_BUILD_TYPE STREQUAL "Release" OR CMAKE_CXX_FLAGS_RELEASE MATCHES "${ARG_OPTIMISE}( |$)")
    set(ARG_OPTIMISE "")
  endif()
  strata_passes_left_out("${ARG_OPTIMISE}" left_out)
  target_compile_options(${target} PRIVATE ${ARG_OPTIMISE} ${left_out})
  if(NOT STRATA_PRECOMPILE)
    return()
  endif()
  set(headers precompiled${ARG_OPTIMISE})
  set(libraries fmt::fmt nlohmann_json::nlohmann_json)
  set(more "")
  if(ARG_TESTS)
    set(headers precompiled_tests${ARG_OPTIMISE})
    set(more <filesystem> <future> <random> <gtest/gtest.h>)
    list(APPEND libraries GTest::gtest)
  endif()
  if(NOT TARGET ${headers})
    file(CONFIGURE OUTPUT precompiled.cc CONTENT "")
    add_library(${headers} OBJECT ${CMAKE_CURRENT_BINARY_DIR}/precompiled.cc)
    set_target_properties(${headers} PROPERTIES UNITY_BUILD OFF)
    target_link_libraries(${headers} PRIVATE strata_flags ${libraries})
    target_compile_options(${headers} PRIVATE ${ARG_OPTIMISE} ${left_out})
    target_precompile_headers(${headers} PRIVATE
      <algorithm> <atomic> <charconv> <chrono> <condition_variable> <coroutine> <deque> <functional> <map>
      <memory> <mutex> <optional> <ranges> <set> <span> <string> <thread> <unordered_map> <variant> <vector>
      <fmt/format.h> <nlohmann/json.hpp> ${more})
    if(STRATA_CCACHE AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
      strata_add_header_sum(${headers})
    endif()
  endif()
  if(TARGET ${headers}_sum)
    add_dependencies(${target} ${headers}_sum)
  endif()
  target_link_libraries(${target} PRIVATE ${libraries})  # for their definitions, which the headers were read with
  target_precompile_headers(${target} REUSE_FROM ${headers})
endfunction()
