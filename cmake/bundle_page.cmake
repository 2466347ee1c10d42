# Bundles the web console's page and writes the C++ source that holds it, compressed. Run by the build:
#   cmake -DESBUILD=... -DFROM=console -DINTO=FOLDER -DMODULES=FOLDER:FOLDER -P bundle_page.cmake
#
# Files are named by their content (console.HASH.js), so browsers may keep them for ever; where index.html says
# /console/console.js it gets that name.
file(REMOVE_RECURSE ${INTO}/files)
file(GLOB pictures ${FROM}/*.svg)
set(ENV{NODE_PATH} "${MODULES}")
execute_process(
  COMMAND ${ESBUILD} console=${FROM}/src/main.tsx ${pictures} --bundle --minify --format=iife --target=es2020
          --jsx=automatic --charset=utf8 --legal-comments=none --log-level=warning
          "--define:process.env.NODE_ENV=\"production\"" --loader:.svg=copy --public-path=/console
          --entry-names=[name].[hash] --asset-names=[name].[hash]
          --outdir=${INTO}/files
  COMMAND_ERROR_IS_FATAL ANY)

file(READ ${FROM}/index.html page)
file(GLOB files RELATIVE ${INTO}/files ${INTO}/files/*)
foreach(file ${files})
  string(REGEX REPLACE "^(.*)\\.[A-Z0-9]+\\.([a-z]+)$" "\\1.\\2" plain ${file})
  string(REPLACE "\"/console/${plain}\"" "\"/console/${file}\"" page "${page}")
endforeach()
file(WRITE ${INTO}/files/index.html "${page}")

set(bytes "")
set(rows "")
set(number 0)
foreach(file index.html ${files})
  execute_process(COMMAND gzip -9n ${INTO}/files/${file} COMMAND_ERROR_IS_FATAL ANY)
  string(APPEND bytes "__asm__(\".pushsection .rodata\\n.balign 16\\nstrata_page_${number}:\\n\"\n"
    "        \".incbin \\\"${INTO}/files/${file}.gz\\\"\\nstrata_page_end_${number}:\\n.popsection\");\n"
    "extern \"C\" const char strata_page_${number}[];\n"
    "extern \"C\" const char strata_page_end_${number}[];\n")
  string(APPEND rows "    {\"${file}\", std::string_view(strata_page_${number}, strata_page_end_${number})},\n")
  math(EXPR number "${number} + 1")
endforeach()
file(WRITE ${INTO}/page_files.cc.new "// Made by cmake/bundle_page.cmake.
#include \"strata/console/page_files.h\"

${bytes}
namespace strata::app {

std::vector<PageFile> page_files() {
  return {
${rows}  };
}

std::string_view page_missing() { return {}; }

}  // namespace strata::app
")
file(RENAME ${INTO}/page_files.cc.new ${INTO}/page_files.cc)
