find_package(CURL REQUIRED)
strata_room(common_post DEPS common_async common_base fmt::fmt CURL::libcurl)
