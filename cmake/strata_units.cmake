# The program's translation units. Every unit spends some seconds on the same templates of the standard library and of
# JSON, so several libraries share one. Keep a unit near 5,000 to 15,000 lines: smaller units slow the first build, and
# larger ones slow the rebuild after an edit.
#
# Units are linked in this order, and the linker keeps the first copy of a template. So the most optimised come first.

# Reads and writes pass through these.
strata_unit(runtime HOT common_base common_runtime_io common_runtime_ring common_runtime_async common_runtime_worker
  common_base_metrics common_base_crypto common_base_digest common_net_tls common_net_http)
strata_unit(drive common_runtime_records objstore_store objstore_store_local_drive
  objstore_store_local_protocol objstore_store_local)
strata_unit(object common_base_codec objstore_object objstore_object_records objstore_object_encryption
  objstore_object_bucket_config_cache)
strata_unit(s3 common_gateway common_auth_sigv4 common_auth_access objstore_api_shared objstore_api_s3
  objstore_api_s3_call objstore_api_s3_object objstore_api_s3_request)
strata_unit(block blockdev_device blockdev_device_file blockdev_device_memory blockdev_device_layers
  blockdev_device_cipher blockdev_export_nbd blockdev_export_ublk blockdev_export_vhost_user)

# These take a small part of a request's time, or wait for a disk or a network.
strata_unit(gcs_azure OPTIMISE -O1 objstore_api_gcs objstore_api_gcs_call objstore_api_gcs_object
  objstore_api_gcs_request objstore_api_gcs_xml objstore_api_azure objstore_api_azure_blob objstore_api_azure_call
  objstore_api_azure_request objstore_api_azure_container objstore_api_azure_lake)
strata_unit(store OPTIMISE -O1 objstore_store_local_members objstore_store_local_scrub common_net_ceph
  objstore_store_ceph blockdev_volume_rbd)
strata_unit(volume OPTIMISE -O1 blockdev_volume blockdev_volume_snapshot blockdev_volume_snapshot_repository
  blockdev_device_guard blockdev_device_image blockdev_export_host blockdev_export_qemu)
strata_unit(crash_test OPTIMISE -O1 blockdev_crash_test blockdev_crash_test_model blockdev_crash_test_trace
  blockdev_crash_test_folder common_runtime_harness)
strata_unit(services OPTIMISE -O1 common_gateway_cost common_gateway_faults objstore_services_iam
  objstore_services_events objstore_services_queues objstore_api_sqs_sns objstore_api_kms objstore_store_loss_model
  objstore_services_states)

# Configuration and control.
strata_unit(object_control OPTIMISE -Og common_net_http_client common_base_zip objstore_api_s3_bucket
  objstore_api_gcs_bucket objstore_object_bucket_config objstore_services_sessions objstore_services_lifecycle
  objstore_services_notifications objstore_api_test_api objstore_api_form_upload objstore_api_website
  objstore_services_salvage objstore_services_migration objstore_api_minio_admin objstore_api_s3_minio
  objstore_api_s3_delivery common_base_table)
strata_unit(block_control OPTIMISE -Og blockdev_api_resources blockdev_api_ebs blockdev_api_ec2 blockdev_api_gce
  blockdev_api_image_tasks blockdev_api_shared blockdev_volume_migration blockdev_export_registry
  blockdev_volume_snapshot_s3_backend)
strata_unit(fault_test OPTIMISE -Og common_gateway_fault_test common_gateway_fault_test_search strata_fault_test)
strata_unit(server OPTIMISE -Og strata_options strata_snapshot_backend strata_control strata_move strata_console
  strata_init strata_serve)
strata_unit(commands OPTIMISE -Og strata_base strata_attach strata_cli strata_offline strata_exec strata_program)
