strata_room(strata_init DEPS strata_control strata_options objstore_iam common_sigv4 common_http common_codec
  blockdev_volume common_digest common_io common_base common_front objstore_events objstore_gcs_call objstore_azure_call
  objstore_object objstore_queues_aws nlohmann_json::nlohmann_json
  tomlplusplus::tomlplusplus fmt::fmt)
