strata_tests(test_codec LABELS unit DEPS rapidcheck common_base_codec common_base tomlplusplus::tomlplusplus
  nlohmann_json::nlohmann_json)
