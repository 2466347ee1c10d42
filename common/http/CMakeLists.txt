add_library(boost_headers INTERFACE)
target_include_directories(boost_headers SYSTEM INTERFACE ${STRATA_BOOST_HEADERS})
strata_room(common_http DEPS common_tls common_async common_base boost_headers fmt::fmt)
