# Each file is one case; tools/report.py counts its tests one by one.
set(client_python "$ENV{STRATA_CLIENT_PYTHON}")
if(NOT client_python)
  set(client_python ${CMAKE_SOURCE_DIR}/build/venv/bin/python3)
endif()
file(GLOB scripts CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.py)
set(seconds 600)
if(STRATA_SANITIZE) # the program is then several times slower
  set(seconds 1800)
endif()
foreach(script ${scripts})
  cmake_path(GET script STEM name)
  string(REGEX REPLACE "_test$" "" name ${name})
  set(python ${client_python})
  if(name MATCHES "^(.*_old_boto3|csi|csi_.*)$") # Debian's libraries; those of the driver's image
    set(python ${STRATA_PYTHON})
  endif()
  add_test(NAME client.${name} COMMAND ${python} ${run_unittest} ${script})
  set_tests_properties(client.${name} PROPERTIES LABELS client TIMEOUT ${seconds}
    WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}
    ENVIRONMENT "STRATA_BINARY=${CMAKE_BINARY_DIR}/strata")
endforeach()
# These measure, or count the work of a fixed time, so they run alone. A disturbed comparison gives no verdict.
# A slower run counts more instructions, since the store's timers fire more often in it.
set_tests_properties(client.compare client.console_compare client.instructions client.kill client.volumes
  PROPERTIES RUN_SERIAL ON)
# These keep more than one core busy. COST starts them first; later, two jobs are seldom free at once.
set_tests_properties(client.console client.postgres PROPERTIES PROCESSORS 2 COST 1000)
# A machine of two processors, in software. Two cores run four jobs (tools/report.py).
set_tests_properties(client.vhost_guest client.nbd_guest client.ublk_guest client.csi_guest client.nbd_lost_guest
  PROPERTIES PROCESSORS 4 LABELS "client;guest")
math(EXPR longer "${seconds} + 700")
# 6 GiB and 100,000 objects.
set_tests_properties(client.console PROPERTIES TIMEOUT ${longer})
# Four of them, one after the other.
set_tests_properties(client.ublk_guest PROPERTIES TIMEOUT ${longer})
