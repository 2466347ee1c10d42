find_package(spdlog REQUIRED)
find_package(fmt REQUIRED)
strata_library(common_base DEPS spdlog::spdlog fmt::fmt ${CMAKE_DL_LIBS})
