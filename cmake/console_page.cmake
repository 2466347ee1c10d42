# console_page: the web console's page as a library, bundled from console/ by esbuild with React as Debian packages
# it. Where a package is missing the program is built without the page, and says so at the page's address.
find_program(STRATA_ESBUILD esbuild)
find_path(STRATA_NODE_MODULES react-dom/client.js PATHS /usr/share/nodejs /usr/lib/nodejs
  NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH)
set(page_into ${CMAKE_BINARY_DIR}/console)
if(STRATA_ESBUILD AND STRATA_NODE_MODULES)
  file(GLOB_RECURSE page_sources CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/console/*.ts ${CMAKE_SOURCE_DIR}/console/*.tsx
    ${CMAKE_SOURCE_DIR}/console/*.css ${CMAKE_SOURCE_DIR}/console/*.svg)
  add_custom_command(
    OUTPUT ${page_into}/page_files.cc
    COMMAND ${CMAKE_COMMAND} -DESBUILD=${STRATA_ESBUILD} -DFROM=${CMAKE_SOURCE_DIR}/console -DINTO=${page_into}
            -DMODULES=${STRATA_NODE_MODULES} -P ${CMAKE_SOURCE_DIR}/cmake/bundle_page.cmake
    DEPENDS ${page_sources} ${CMAKE_SOURCE_DIR}/console/index.html
            ${CMAKE_SOURCE_DIR}/cmake/bundle_page.cmake
    COMMENT "Bundling the console's page" VERBATIM)
else()
  message(STATUS "The web console's page is left out: install the Debian packages esbuild, node-react "
    "and node-react-dom, and configure again")
  file(CONFIGURE OUTPUT ${page_into}/page_files.cc @ONLY CONTENT [[
#include "strata/console/page_files.h"

namespace strata::app {

std::vector<PageFile> page_files() { return {}; }

std::string_view page_missing() {
  return "This program was built without the web console's page. Install the Debian packages esbuild, node-react "
         "and node-react-dom, and build it again.";
}

}  // namespace strata::app
]])
endif()
add_library(console_page STATIC ${page_into}/page_files.cc)
set_target_properties(console_page PROPERTIES UNITY_BUILD OFF CXX_COMPILER_LAUNCHER "")  # caches don't see .incbin
# Link-time optimisation could part the labels of that assembler text from the code that names them.
set_target_properties(console_page PROPERTIES INTERPROCEDURAL_OPTIMIZATION OFF)
target_link_libraries(console_page PRIVATE strata_flags)
