# The short form: three fixed rounds, whose seeds between them draw every fault.
function(soak_round name seed)
  list(TRANSFORM ARGN PREPEND --set=)
  add_test(NAME soak.${name} COMMAND ${STRATA_PYTHON} -m tests.soak 0 --seed ${seed} --phases 3 ${ARGN})
  set_tests_properties(soak.${name} PROPERTIES LABELS soak TIMEOUT 900 PROCESSORS 2 COST 1000
    WORKING_DIRECTORY ${CMAKE_SOURCE_DIR} ENVIRONMENT "STRATA_BINARY=${CMAKE_BINARY_DIR}/strata")
endfunction()
soak_round(full_disk 12 store=three-drives place=own limits=gp3 engine=auto cache=direct tls=off encryption=off)
soak_round(outside_s3 188 store=one-drive place=outside limits=iops engine=threads cache=page tls=on encryption=on)
soak_round(ceph 22 store=ceph place=bucket limits=layers encryption=on)

add_test(NAME soak.closing COMMAND ${STRATA_PYTHON} ${run_unittest} ${CMAKE_CURRENT_SOURCE_DIR}/closing_test.py)
set_tests_properties(soak.closing PROPERTIES LABELS unit TIMEOUT 120)
