# Builds with the environment that tools/conda.sh installs, and with none of the system's libraries.
get_filename_component(STRATA_CONDA ${CMAKE_CURRENT_LIST_DIR}/../build/conda ABSOLUTE)
set(CMAKE_CXX_COMPILER ${STRATA_CONDA}/bin/g++)
set(CMAKE_PREFIX_PATH ${STRATA_CONDA})
set(CMAKE_IGNORE_PREFIX_PATH / /usr /usr/local)
set(ENV{PKG_CONFIG_PATH} "")
set(ENV{PKG_CONFIG_LIBDIR} ${STRATA_CONDA}/lib/pkgconfig:${STRATA_CONDA}/share/pkgconfig)
set(CMAKE_CXX_FLAGS_INIT "-isystem ${STRATA_CONDA}/include")
set(CMAKE_EXE_LINKER_FLAGS_INIT "-L${STRATA_CONDA}/lib -Wl,-rpath,${STRATA_CONDA}/lib")

set(STRATA_WERROR OFF CACHE BOOL "")
set(STRATA_PYTHON ${STRATA_CONDA}/bin/python3 CACHE FILEPATH "")
set(STRATA_NODE_MODULES ${STRATA_CONDA}/page/node_modules CACHE PATH "")
