strata_room(common_http DEPS common_tls common_async common_base fmt::fmt)
target_include_directories(common_http SYSTEM PRIVATE ${STRATA_BOOST_HEADERS})
