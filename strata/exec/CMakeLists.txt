strata_library(strata_exec DEPS strata_serve strata_base strata_options common_runtime_io common_base_codec common_base
  common_gateway CLI11::CLI11 fmt::fmt)
