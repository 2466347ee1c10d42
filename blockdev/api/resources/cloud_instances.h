// Instances as the clouds' APIs see them: the servers' hosts, machines that registered, and those
// that were launched (cloud_launches.h).
//
// An account sees those that it registered; hosts belong to the account of the server's own keys.
// Error reasons are EC2's codes. Thread rule: from any thread that may block.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "blockdev/api/resources/cloud_deps.h"

namespace strata::cloud {

struct CloudInstance {
  std::string id;
  bool is_host = false;  // of a server
  std::string name;
  std::string address;
  int64_t registered_ms = 0;  // of a host: when it was started
  CloudTags tags = {};
  std::optional<exports::Launch> launch = {};
  std::string architecture = {};    // of a host
  bool has_duplicate_name = false;  // an earlier host has the same name

  // Empty: the instance appears in the first zone of every region.
  [[nodiscard]] std::string zone() const { return launch ? launch->zone : std::string(); }
  [[nodiscard]] bool is_in(std::string_view region) const {
    return !launch || std::string_view(launch->zone).substr(0, launch->zone.size() - 1) == region;
  }
  // Whether a volume that is attached under this name is its root volume.
  [[nodiscard]] bool starts_from(std::string_view device) const;
  [[nodiscard]] exports::InstanceState state() const noexcept {
    return launch ? launch->state : exports::InstanceState::kRunning;
  }
};

// Sorted by id, with those that were terminated in the last hour.
[[nodiscard]] Result<std::vector<CloudInstance>> cloud_instances(const CloudDeps& deps,
                                                                 const std::string& account);
[[nodiscard]] Result<CloudInstance> find_instance(const CloudDeps& deps, const std::string& account,
                                                  const std::string& id);

// Idempotent for a name. An address replaces the previous one.
[[nodiscard]] Result<CloudInstance> register_instance(const CloudDeps& deps,
                                                      const std::string& account,
                                                      const std::string& name,
                                                      const std::optional<std::string>& address);
// Hosts have no tags.
[[nodiscard]] Status edit_instance_tags(const CloudDeps& deps, const std::string& account,
                                        const std::string& id,
                                        const std::function<Status(CloudTags& tags)>& change);
// IncorrectState while volumes are attached to it.
[[nodiscard]] Status deregister_instance(const CloudDeps& deps, const std::string& account,
                                         const std::string& id);

}  // namespace strata::cloud
