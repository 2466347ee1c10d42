foreach(room device image cipher layers volume nbd vhost_user ublk rbd chunks outside snapshot transfer exports host crash cloud)
  add_subdirectory(${room})
endforeach()
