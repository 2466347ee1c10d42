find_package(prometheus-cpp REQUIRED CONFIG)
strata_library(common_base_metrics DEPS common_base prometheus-cpp::core)
