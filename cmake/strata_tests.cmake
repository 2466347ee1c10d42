# The GoogleTest programs. Each is one translation unit, and small folders share a program, for the reason given in
# strata_units.cmake. Without CMAKE_UNITY_BUILD, each folder has a program of its own.

file(WRITE ${CMAKE_BINARY_DIR}/test_programs.txt "")  # each folder and its program, for the scripts

# strata_shared_program(PROGRAM folder ...): these folders of tests/unit are built as tests/PROGRAM.
function(strata_shared_program program)
  if(NOT CMAKE_UNITY_BUILD)
    return()
  endif()
  foreach(folder ${ARGN})
    set_property(GLOBAL PROPERTY program_of_test_${folder} ${program})
  endforeach()
endfunction()

function(strata_add_test_program name labels both_engines level)
  add_executable(${name})
  set_target_properties(${name} PROPERTIES UNITY_BUILD_BATCH_SIZE 0 STRATA_RUNS_AS "${labels} ${both_engines}")
  target_link_libraries(${name} PRIVATE strata_flags test_support test_disk GTest::gtest GTest::gtest_main)
  strata_compile(${name} TESTS OPTIMISE ${level})
  add_dependencies(test_programs ${name})
  set(seconds 300)
  # The longest tests then take about five minutes. The builds with clang leave those out.
  if(STRATA_SANITIZE AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set(seconds 1200)
  endif()
  gtest_discover_tests(${name} DISCOVERY_MODE PRE_TEST DISCOVERY_TIMEOUT 60
    PROPERTIES LABELS "${labels}" TIMEOUT ${seconds})
  if(both_engines)
    add_test(NAME ${name}.threads COMMAND ${name})
    math(EXPR seconds "${seconds} * 2")
    set_tests_properties(${name}.threads PROPERTIES LABELS "${labels}" TIMEOUT ${seconds} ENVIRONMENT STRATA_IO=threads)
  endif()
endfunction()

# The tests of every *_test.cc of the current folder; each test is one ctest case.
#   strata_tests(NAME [BOTH_ENGINES] [TCMALLOC] LABELS label ... DEPS library ...)
# BOTH_ENGINES: all of them run once more, as one case, without io_uring.
# TCMALLOC: they use the program's allocator, since they would spend much of their time in the C library's.
# The target program_of_tests_unit_io builds the program that holds tests/unit/io, and so for each folder.
function(strata_tests name)
  cmake_parse_arguments(ARG "BOTH_ENGINES;TCMALLOC" "" "DEPS;LABELS" ${ARGN})
  get_property(shared GLOBAL PROPERTY program_of_${name})
  set(level -Og)
  if(shared)
    set(name ${shared})
    set(level -O0)  # these take much longer to build than to run
  endif()
  if(NOT TARGET ${name})
    strata_add_test_program(${name} "${ARG_LABELS}" ${ARG_BOTH_ENGINES} ${level})
  endif()
  if(shared)
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
  endif()
  get_target_property(runs_as ${name} STRATA_RUNS_AS)
  if(NOT runs_as STREQUAL "${ARG_LABELS} ${ARG_BOTH_ENGINES}")
    message(FATAL_ERROR "The folders of ${name} must agree in LABELS and BOTH_ENGINES")
  endif()
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.cc)
  target_sources(${name} PRIVATE ${sources})
  strata_group_unedited(${name} 8 ${sources})
  target_link_libraries(${name} PRIVATE ${ARG_DEPS})
  if(ARG_TCMALLOC AND NOT STRATA_SANITIZE)
    pkg_check_modules(TCMALLOC REQUIRED IMPORTED_TARGET libtcmalloc_minimal)
    target_link_libraries(${name} PRIVATE PkgConfig::TCMALLOC)
  endif()
  file(RELATIVE_PATH folder ${CMAKE_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  file(APPEND ${CMAKE_BINARY_DIR}/test_programs.txt "${folder} ${name}\n")
  string(REPLACE / _ folder ${folder})
  add_custom_target(program_of_${folder})
  add_dependencies(program_of_${folder} ${name})
endfunction()

strata_shared_program(test_runtime async http ring)
strata_shared_program(test_common access base ceph codec digest fault fault_test gateway io metrics sigv4 tls worker)
strata_shared_program(test_objects cluster durability encryption events lifecycle object queues sessions settings states
  transfer)
strata_shared_program(test_apis azure gcs iam s3 website)
strata_shared_program(test_block chunks cipher crash_test device exports host image layers rbd snapshot trace ublk vhost_user volume)
strata_shared_program(test_server console disks strata)
