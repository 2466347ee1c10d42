# With a real Ceph cluster on loopback. `./dev test --ceph` runs all; CI runs short_test.py alone.
set(client_python "$ENV{STRATA_CLIENT_PYTHON}")
if(NOT client_python)
  set(client_python ${CMAKE_SOURCE_DIR}/build/venv/bin/python3)
endif()
file(GLOB scripts CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.py)
foreach(script ${scripts})
  cmake_path(GET script STEM name)
  string(REGEX REPLACE "_test$" "" name ${name})
  add_test(NAME ceph.${name} COMMAND ${client_python} ${run_unittest} ${script})
  set(labels ceph)
  set(jobs 1)
  if(NOT name STREQUAL "short")
    set(jobs 4)  # all that two cores run: these tests have deadlines for takeovers
    list(APPEND labels ceph_long)
  endif()
  set_tests_properties(ceph.${name} PROPERTIES LABELS "${labels}" TIMEOUT 900 PROCESSORS ${jobs}
    WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}
    ENVIRONMENT "STRATA_BINARY=${CMAKE_BINARY_DIR}/strata;STRATA_CEPH_DIVISION=${CMAKE_CURRENT_BINARY_DIR}/ceph_division;PYTHONPATH=${CMAKE_SOURCE_DIR}/tests/clients")
endforeach()
# The tests of tests/clients behind haproxy: one case, so that they share a cluster.
add_test(NAME ceph.balanced COMMAND ${client_python} ${CMAKE_CURRENT_SOURCE_DIR}/balanced.py)
set_tests_properties(ceph.balanced PROPERTIES LABELS "ceph;ceph_long" TIMEOUT 3600 RUN_SERIAL ON
  WORKING_DIRECTORY ${CMAKE_SOURCE_DIR} ENVIRONMENT "STRATA_BINARY=${CMAKE_BINARY_DIR}/strata")
add_executable(ceph_division division.cc)
strata_compile(ceph_division TESTS OPTIMISE -Og)
target_link_libraries(ceph_division PRIVATE strata_flags objstore_store_ceph common_runtime_worker common_runtime_async common_runtime_io common_base
  GTest::gtest GTest::gtest_main)
