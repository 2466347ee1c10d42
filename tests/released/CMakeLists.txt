# The quick part; `./dev test --released` runs all. Alone: the old tests leave newer listeners on their default ports.
set(client_python "$ENV{STRATA_CLIENT_PYTHON}")
if(NOT client_python)
  set(client_python ${CMAKE_SOURCE_DIR}/build/venv/bin/python3)
endif()
if(STRATA_SANITIZE)
  set(sanitized --sanitized)
endif()
add_test(NAME released.quick COMMAND ${client_python} ${CMAKE_CURRENT_SOURCE_DIR}/run.py --quick ${sanitized})
set_tests_properties(released.quick PROPERTIES LABELS "client;released" TIMEOUT 900 RUN_SERIAL ON SKIP_RETURN_CODE 77
  ENVIRONMENT "STRATA_BINARY=${CMAKE_BINARY_DIR}/strata")
