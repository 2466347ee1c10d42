foreach(room disks images wire ec2 ebs gce)
  add_subdirectory(${room})
endforeach()
