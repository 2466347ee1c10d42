find_package(CURL REQUIRED)
strata_library(common_net_http_client DEPS common_runtime_async common_base fmt::fmt CURL::libcurl)
