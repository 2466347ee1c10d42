// Instances as the clouds' APIs see them: this host, and machines that registered.
//
// An account sees those that it registered; this host belongs to the account of the server's own
// keys. The reasons of errors are EC2's codes. Thread rule: from any thread that may block.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "blockdev/cloud/disks/cloud_ground.h"

namespace strata::cloud {

struct CloudInstance {
  std::string id;
  bool is_host = false;  // this host, of which the rest is empty
  std::string name;
  std::string address;
  int64_t registered_ms = 0;
};

// By id.
[[nodiscard]] std::vector<CloudInstance> cloud_instances(const CloudGround& ground,
                                                         const std::string& account);
[[nodiscard]] Result<CloudInstance> find_instance(const CloudGround& ground,
                                                  const std::string& account,
                                                  const std::string& id);

// The same name gives the same instance; an address replaces the one before.
[[nodiscard]] Result<CloudInstance> register_instance(const CloudGround& ground,
                                                      const std::string& account,
                                                      const std::string& name,
                                                      const std::optional<std::string>& address);
// IncorrectState while volumes are attached to it.
[[nodiscard]] Status deregister_instance(const CloudGround& ground, const std::string& account,
                                         const std::string& id);

}  // namespace strata::cloud
