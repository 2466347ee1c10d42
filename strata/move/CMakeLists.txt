strata_room(strata_move COLD DEPS strata_control strata_base objstore_transfer objstore_cluster
  objstore_replica_members objstore_encryption common_worker common_async common_io common_base common_crypto
  common_codec nlohmann_json::nlohmann_json fmt::fmt)
