# The tools that judge a test run, choose what to lint, install the clients and check a release.
foreach(name report progress lint_mark clients check_release shared_parts sweeps ci_plan packages selection edited
    lost_output scripts take_turns python_version sdk_clients libraries ci_run speed_verdict)
  add_test(NAME tools.${name} COMMAND ${STRATA_PYTHON} ${run_unittest} ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(tools.${name} PROPERTIES LABELS unit TIMEOUT 120)
endforeach()
set_property(TEST tools.edited PROPERTY ENVIRONMENT CXX=${CMAKE_CXX_COMPILER})
