foreach(room disks images ec2 ebs gce)
  add_subdirectory(${room})
endforeach()
