# The tools that judge a test run and choose what to lint.
foreach(name report progress lint_mark)
  add_test(NAME tools.${name} COMMAND /usr/bin/python3 ${run_unittest} ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(tools.${name} PROPERTIES LABELS unit TIMEOUT 120)
endforeach()
