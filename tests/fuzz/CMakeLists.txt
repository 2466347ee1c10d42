# One target a file: NAME_fuzz.cc. The preset `fuzz` makes a libFuzzer program of each; the test build
# puts all of them into quick_fuzz, which needs neither clang nor another build of everything. Each
# lists the libraries it needs in lines
#   // fuzz-deps: library library
if(NOT TARGET test_disk)  # built without the other tests
  add_subdirectory(../disk disk)
  add_subdirectory(../support support)
endif()

# Writes one source that holds all targets, each in a namespace of its own. Their headers come first, outside of those.
function(join_fuzz_targets output)
  foreach(source ${ARGN})
    cmake_path(GET source STEM name)
    file(STRINGS ${source} lines REGEX "^#include ")
    list(APPEND includes ${lines})
    string(APPEND targets "namespace in_${name} {\n#define LLVMFuzzerTestOneInput ${name}\n"
      "#include \"tests/fuzz/${name}.cc\"\n#undef LLVMFuzzerTestOneInput\n}\n")
  endforeach()
  list(JOIN includes "\n" includes)
  file(CONFIGURE OUTPUT ${output} CONTENT "${includes}\n${targets}" @ONLY)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${ARGN})
endfunction()

file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_fuzz.cc)
foreach(source ${sources})
  cmake_path(GET source STEM name)
  file(STRINGS ${source} line REGEX "^// fuzz-deps: ")
  string(REPLACE "// fuzz-deps: " "" deps "${line}")
  string(REPLACE " " ";" deps "${deps}")
  if(STRATA_FUZZ)
    strata_fuzz(${name} ${source} DEPS ${deps})
    continue()
  endif()
  if(name STREQUAL "must_fail_fuzz")  # tries libFuzzer itself
    continue()
  endif()
  list(APPEND quick_sources ${source})
  list(APPEND quick_deps ${deps})
  string(APPEND quick_targets "STRATA_TARGET(${name})")
  set_source_files_properties(${source} PROPERTIES COMPILE_DEFINITIONS LLVMFuzzerTestOneInput=${name})
  add_test(NAME fuzz.${name} COMMAND quick_fuzz ${name} 2 ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})
  set_tests_properties(fuzz.${name} PROPERTIES LABELS fuzz TIMEOUT 60)
endforeach()
if(NOT STRATA_FUZZ)
  list(REMOVE_DUPLICATES quick_deps)
  if(CMAKE_UNITY_BUILD)
    join_fuzz_targets(all_targets.cc ${quick_sources})
    set(quick_sources ${CMAKE_CURRENT_BINARY_DIR}/all_targets.cc)
  endif()
  add_executable(quick_fuzz quick_main.cc ${quick_sources})
  set_source_files_properties(quick_main.cc PROPERTIES COMPILE_DEFINITIONS "STRATA_FUZZ_TARGETS=${quick_targets}")
  strata_compile(quick_fuzz OPTIMISE -Og)
  target_compile_options(quick_fuzz PRIVATE -Wno-attributes)  # clang's
  target_link_libraries(quick_fuzz PRIVATE strata_flags test_support test_disk ${quick_deps})
endif()
