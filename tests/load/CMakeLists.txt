# What the benches load the wires with: a program, not a test. Built without the tests too.
find_package(fmt REQUIRED)
add_executable(wire_load wire_load.cc)
target_link_libraries(wire_load PRIVATE strata_flags blockdev_export_vhost_user blockdev_export_nbd blockdev_device
  common_base_metrics common_runtime_ring common_runtime_io common_base fmt::fmt)
set_target_properties(wire_load PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

add_executable(key_load key_load.cc)
target_link_libraries(key_load PRIVATE strata_flags fmt::fmt)
set_target_properties(key_load PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

add_executable(nbd_load nbd_load.cc)
target_link_libraries(nbd_load PRIVATE strata_flags)
set_target_properties(nbd_load PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
