# Each folder's CMakeLists.txt gives the libraries and the labels of its tests.
find_package(GTest REQUIRED)
find_package(rapidcheck REQUIRED)
include(GoogleTest)
include(strata_tests)
# Each program links most of the product.
include(CheckLinkerFlag)
check_linker_flag(CXX -fuse-ld=mold STRATA_HAS_MOLD)
if(STRATA_HAS_MOLD)
  add_link_options(-fuse-ld=mold)
  if(STRATA_SANITIZE)
    target_link_options(strata PRIVATE -fuse-ld=mold)
  endif()
endif()
unset(STRATA_HAS_MOLD CACHE)  # the next configuration looks again
add_custom_target(test_programs)  # those of GoogleTest
set(STRATA_PYTHON /usr/bin/python3 CACHE FILEPATH "The Python that has matplotlib and an older boto3")
set(run_unittest ${CMAKE_SOURCE_DIR}/tools/run_unittest.py)  # starts every file of Python tests
file(GLOB folders CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*/CMakeLists.txt
  ${CMAKE_CURRENT_SOURCE_DIR}/unit/*/CMakeLists.txt)
# The web console's page: its types, and its own logic in Node.
add_test(NAME page.logic COMMAND ${CMAKE_SOURCE_DIR}/console/run_tests.sh)
set_tests_properties(page.logic PROPERTIES LABELS unit TIMEOUT 300 ENVIRONMENT "STRATA_BINARY=${CMAKE_BINARY_DIR}/strata")
foreach(file ${folders})
  cmake_path(GET file PARENT_PATH folder)
  add_subdirectory(${folder})
endforeach()
