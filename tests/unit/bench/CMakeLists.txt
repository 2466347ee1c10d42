# The benches are Python; so are their tests.
foreach(half object block)
  add_test(NAME bench.${half} COMMAND python3 ${run_unittest} ${CMAKE_CURRENT_SOURCE_DIR}/${half}_bench_test.py)
endforeach()
# By Debian's Python: its matplotlib draws the charts.
foreach(part advice comparison jobs peers verdict)
  add_test(NAME bench.${part} COMMAND ${STRATA_PYTHON} ${run_unittest} ${CMAKE_CURRENT_SOURCE_DIR}/${part}_test.py)
endforeach()
set_tests_properties(bench.object bench.block bench.advice bench.comparison bench.jobs bench.peers bench.verdict
  PROPERTIES LABELS unit TIMEOUT 300)
foreach(part presentation rates options own_job own_fio documents pages disturbance interrupt)
  add_test(NAME bench.${part} COMMAND ${STRATA_PYTHON} ${run_unittest} ${CMAKE_CURRENT_SOURCE_DIR}/${part}_test.py)
  set_tests_properties(bench.${part} PROPERTIES LABELS unit TIMEOUT 300)
endforeach()
