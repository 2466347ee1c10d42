foreach(room drive salvage replica cluster settings encryption object events hooks queues transfer iam sessions durability rules forms wire s3 gcs azure lifecycle website doors)
  add_subdirectory(${room})
endforeach()
