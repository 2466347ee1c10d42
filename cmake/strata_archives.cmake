# Links some libraries into the program. As shared libraries, they make every command wait for the dynamic loader.
# deploy/licenses.sh names them too.
#
# OpenSSL stays shared, so that the system's updates reach it. So does xxHash, whose archive lacks the vector code.
set(strata_archives rocksdb snappy z bz2 lz4 zstd re2 pugixml argon2 uring tcmalloc_minimal)

# strata_link_archives(PROGRAM): call it after the program's objects are linked, and before its shared libraries.
# An archive does not say which others it needs, so this applies only to Debian 12's libraries on x86-64.
function(strata_link_archives program)
  set(folder /usr/lib/x86_64-linux-gnu)
  cmake_path(IS_PREFIX folder "${RocksDB_DIR}" NORMALIZE from_system)
  if(NOT tested_here OR NOT from_system OR CMAKE_PREFIX_PATH OR DEFINED ENV{CMAKE_PREFIX_PATH})
    return()
  endif()
  list(TRANSFORM strata_archives REPLACE ".+" "${folder}/lib\\0.a" OUTPUT_VARIABLE archives)
  target_link_libraries(${program} PRIVATE ${archives})
  # The shared libraries of the same names follow, and are dropped. The first definition of a function wins, as it does
  # in the dynamic loader: see rocksdb_crc32c.h. With link-time optimisation, nothing would ask for malloc in time.
  target_link_options(${program} PRIVATE LINKER:--as-needed,--allow-multiple-definition,--undefined=tc_malloc)
endfunction()
