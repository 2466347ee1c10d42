# clangd reads compile_flags.txt, and finds the system's headers by itself. For conda-forge's it needs their folders.
# It prefers build/compile_commands.json, and applies the one command there to every file.
set(database ${CMAKE_SOURCE_DIR}/build/compile_commands.json)
if(STRATA_CONDA)
  file(STRINGS ${CMAKE_SOURCE_DIR}/compile_flags.txt flags)
  set(folders ${CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES})
  list(FILTER folders EXCLUDE REGEX "/lib/gcc/[^/]+/[^/]+/include(-fixed)?$")  # clang has intrinsics of its own
  list(TRANSFORM folders PREPEND -isystem)
  list(APPEND flags -nostdlibinc ${folders} -DSTRATA_WITHOUT_CEPH)
  string(REPLACE "\"" "\\\"" flags "${flags}")
  list(JOIN flags "\", \"" flags)
  file(CONFIGURE OUTPUT ${database} @ONLY CONTENT [[
[{"directory": "@CMAKE_SOURCE_DIR@", "file": "strata/main.cc", "arguments": ["clang++", "@flags@", "strata/main.cc"]}]
]])
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS compile_flags.txt)
endif()
