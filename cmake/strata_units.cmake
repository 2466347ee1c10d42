# The program's translation units. Every unit spends some seconds on the same templates of the standard library and of
# JSON, so several libraries share one. Keep a unit near 5,000 to 15,000 lines: smaller units slow the first build, and
# larger ones slow the rebuild after an edit.
#
# Units are linked in this order, and the linker keeps the first copy of a template. So the most optimised come first.

# Reads and writes pass through these.
strata_unit(runtime HOT common_base common_io common_ring common_async common_worker common_metrics common_crypto
  common_digest common_tls common_http)
strata_unit(drive objstore_drive objstore_replica)
strata_unit(object common_codec objstore_object objstore_object_records objstore_encryption objstore_rules)
strata_unit(s3 common_front common_sigv4 common_access objstore_wire objstore_s3 objstore_s3_call objstore_s3_object
  objstore_s3_request)
strata_unit(block blockdev_device blockdev_layers blockdev_cipher blockdev_nbd blockdev_ublk blockdev_vhost_user)

# These take a small part of a request's time, or wait for a disk or a network.
strata_unit(gcs_azure OPTIMISE -O1 objstore_gcs objstore_gcs_call objstore_gcs_object objstore_gcs_request
  objstore_gcs_xml objstore_azure objstore_azure_blob objstore_azure_call objstore_azure_request
  objstore_azure_container objstore_azure_lake)
strata_unit(store OPTIMISE -O1 objstore_replica_members objstore_replica_scrub common_ceph objstore_cluster blockdev_rbd)
strata_unit(volume OPTIMISE -O1 blockdev_volume blockdev_snapshot blockdev_chunks blockdev_crash blockdev_image
  blockdev_host)
strata_unit(services OPTIMISE -O1 common_cost common_emulation objstore_iam objstore_events objstore_queues
  objstore_queues_aws objstore_durability)

# Configuration and control.
strata_unit(object_control OPTIMISE -Og common_post common_zip objstore_s3_bucket objstore_gcs_bucket objstore_settings
  objstore_sessions objstore_lifecycle objstore_hooks objstore_doors objstore_forms objstore_website objstore_salvage
  objstore_transfer)
strata_unit(block_control OPTIMISE -Og blockdev_cloud_disks blockdev_cloud_ebs blockdev_cloud_ec2 blockdev_cloud_gce
  blockdev_cloud_images blockdev_cloud_wire blockdev_transfer blockdev_exports blockdev_outside)
strata_unit(server OPTIMISE -Og strata_options strata_places strata_control strata_move strata_console strata_init
  strata_serve)
strata_unit(commands OPTIMISE -Og strata_base strata_attach strata_cli strata_offline strata_program)
