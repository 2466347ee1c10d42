strata_room(test_support DEPS test_disk blockdev_chunks common_io common_base)
set_source_files_properties(source_path.cc PROPERTIES COMPILE_DEFINITIONS STRATA_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
