strata_tests(test_disks LABELS unit DEPS blockdev_cloud_gce blockdev_cloud_ec2 blockdev_cloud_ebs blockdev_cloud_disks
  objstore_encryption common_front common_access blockdev_snapshot blockdev_chunks blockdev_volume blockdev_device
  common_worker common_async common_ring common_codec common_io common_base)
if(TARGET test_disks)
  target_compile_definitions(test_disks PRIVATE STRATA_DOCS="${CMAKE_SOURCE_DIR}/docs")
endif()
