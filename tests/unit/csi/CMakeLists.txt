# The CSI driver is Python, and runs on Debian's libraries.
add_test(NAME csi.logic COMMAND ${STRATA_PYTHON} ${run_unittest} ${CMAKE_CURRENT_SOURCE_DIR}/csi_logic_test.py)
add_test(NAME csi.unmount COMMAND ${STRATA_PYTHON} ${run_unittest} ${CMAKE_CURRENT_SOURCE_DIR}/csi_unmount_test.py)
add_test(NAME csi.lost_requests COMMAND ${STRATA_PYTHON} ${run_unittest} ${CMAKE_CURRENT_SOURCE_DIR}/csi_lost_requests_test.py)
set_tests_properties(csi.logic csi.unmount csi.lost_requests PROPERTIES LABELS unit TIMEOUT 120)
