find_package(CLI11 REQUIRED)

add_library(strata_version INTERFACE)
target_compile_definitions(strata_version INTERFACE STRATA_VERSION="${PROJECT_VERSION}")

foreach(library options base attach snapshot_backend control move console cli init offline serve exec fault_test)
  add_subdirectory(${library})
endforeach()

# main.cc is the program; tests link the command line and bring their own main.
strata_library(strata_program WITHOUT main.cc DEPS strata_cli strata_exec strata_fault_test strata_offline strata_serve
  strata_base strata_version CLI11::CLI11)

# The units are linked in their own order, which an archive would not keep.
get_property(unit_objects GLOBAL PROPERTY unit_objects)
add_executable(strata main.cc)
target_link_libraries(strata PRIVATE ${unit_objects})
if(unit_objects AND NOT STRATA_SANITIZE)
  strata_link_archives(strata)
endif()
target_link_libraries(strata PRIVATE strata_flags strata_program strata_serve)
if(NOT STRATA_SANITIZE)  # sanitizers bring an allocator of their own
  pkg_check_modules(TCMALLOC REQUIRED IMPORTED_TARGET libtcmalloc_minimal)
  target_link_libraries(strata PRIVATE PkgConfig::TCMALLOC)
endif()
set_target_properties(strata PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
