# The search is optimised like the program, since that decides how far it gets.
add_library(protocol_model OBJECT run.cc search.cc serve.cc start.cc world.cc)
target_link_libraries(protocol_model PUBLIC strata_flags objstore_store_local_protocol objstore_store_local_drive
  common_base_digest common_base fmt::fmt)

strata_tests(test_protocol TCMALLOC LABELS model DEPS protocol_model)

# For tests/clients/drive_histories_test.py.
add_executable(protocol_histories histories.cc)
target_link_libraries(protocol_histories PRIVATE protocol_model)
add_library(kill_at_identity MODULE kill_at_identity.cc)
target_link_libraries(kill_at_identity PRIVATE ${CMAKE_DL_LIBS})
set_target_properties(protocol_histories kill_at_identity PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}
  LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR} PREFIX "")
