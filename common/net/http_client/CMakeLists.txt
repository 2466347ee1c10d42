find_package(CURL REQUIRED)
# The library is loaded at run time. Its folder goes into the program's search path, as if it were linked.
add_library(curl_headers INTERFACE)
target_include_directories(curl_headers SYSTEM INTERFACE $<TARGET_PROPERTY:CURL::libcurl,INTERFACE_INCLUDE_DIRECTORIES>)
target_link_directories(curl_headers INTERFACE $<TARGET_FILE_DIR:CURL::libcurl>)
strata_library(common_net_http_client DEPS common_runtime_async common_base fmt::fmt curl_headers)
