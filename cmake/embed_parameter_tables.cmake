# cmake -DTABLES=files -DOUTPUT=file -P: writes the source that holds the tables of common/gateway/parameter_tables.
set(source "#include <string_view>\nnamespace strata::gateway {\n")
string(APPEND source "std::string_view parameter_table_text(std::string_view api) noexcept {\n")
foreach(table ${TABLES})
  cmake_path(GET table STEM api)
  file(READ ${table} text)
  string(APPEND source "  if (api == \"${api}\") return R\"toml(${text})toml\";\n")
endforeach()
file(WRITE ${OUTPUT} "${source}  return {};\n}\n}\n")
