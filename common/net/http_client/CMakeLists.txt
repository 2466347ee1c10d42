find_package(CURL REQUIRED)
add_library(curl_headers INTERFACE)  # the library is loaded at run time
target_include_directories(curl_headers SYSTEM INTERFACE ${CURL_INCLUDE_DIRS})
strata_library(common_net_http_client DEPS common_runtime_async common_base fmt::fmt curl_headers)
