// Attaches and detaches volumes on this host for the cloud APIs, by running `strata volume`.
//
// The device also gets the name in /dev/disk/by-id that programs on a cloud's machines look for.
// Thread rule: any thread that may block.
#pragma once

#include <string>

#include "common/base/result.h"

namespace strata::app {

struct HostAttachment {
  const std::string& data;  // the server's folder
  const std::string& volume;
  std::string link;  // a name in /dev/disk/by-id
  bool read_only = false;
};

// Returns the device's path, or IncorrectState with the command's error message.
[[nodiscard]] Result<std::string> attach_to_host(const HostAttachment& spec);
[[nodiscard]] Status detach_from_host(const HostAttachment& there);

}  // namespace strata::app
