// Lists, registers, tags and deregisters instances in the shared instance list.
#include "blockdev/api/resources/cloud_instances.h"

#include <algorithm>

#include "blockdev/api/resources/cloud_errors.h"
#include "blockdev/api/resources/cloud_hosts.h"

namespace strata::cloud {
namespace {

constexpr size_t kIdShown = 64;
// Device names of a boot disk.
constexpr std::string_view kRootDevices[] = {"/dev/sda1", "/dev/xvda", "/dev/sda", "/dev/vda",
                                             "/dev/nvme0n1"};

CloudInstance seen(const exports::Instance& one) {
  CloudInstance out{.id = one.id,
                    .name = one.name,
                    .address = one.address,
                    .registered_ms = one.registered_ms,
                    .tags = one.tags,
                    .launch = one.launch};
  if (!one.launch) out.tags.emplace("Name", one.name);
  return out;
}

std::vector<CloudInstance> host_instances(const CloudDeps& deps) {
  std::vector<exports::Host> hosts = deps.instances.now()->hosts;
  if (std::ranges::count(hosts, deps.host, &exports::Host::server) == 0) {
    hosts.push_back(this_host(deps));
  }
  std::vector<CloudInstance> out;
  out.reserve(hosts.size());
  for (const exports::Host& host : hosts) {
    out.push_back(
        {.id = host.instance(),
         .is_host = true,
         .name = host.name,
         .address = {},
         .registered_ms = host.booted_ms,
         .architecture = host.architecture,
         .has_duplicate_name = std::ranges::count(out, host.name, &CloudInstance::name) != 0});
  }
  return out;
}

}  // namespace

bool CloudInstance::starts_from(std::string_view device) const {
  return launch ? launch->root_device == device : std::ranges::count(kRootDevices, device) != 0;
}

Result<std::vector<CloudInstance>> cloud_instances(const CloudDeps& deps,
                                                   const std::string& account) {
  TRY(deps.instances.refresh());
  std::vector<CloudInstance> out;
  if (account == deps.owner) out = host_instances(deps);
  for (const exports::Instance& one : deps.instances.list(true)) {
    if (one.account == account) out.push_back(seen(one));
  }
  std::ranges::sort(out, {}, &CloudInstance::id);
  return out;
}

Result<CloudInstance> find_instance(const CloudDeps& deps, const std::string& account,
                                    const std::string& id) {
  TRY(deps.instances.refresh());
  if (const auto one = deps.instances.find(id); one && one->account == account) return seen(*one);
  for (const CloudInstance& host : host_instances(deps)) {
    if (host.id == id && account == deps.owner) return host;
  }
  return cloud::no_instance(id.substr(0, kIdShown));
}

Result<CloudInstance> register_instance(const CloudDeps& deps, const std::string& account,
                                        const std::string& name,
                                        const std::optional<std::string>& address) {
  const auto made = deps.instances.add(account, name, address);
  if (made.ok()) return seen(*made);
  if (made.error().code == Code::kTooLarge) {
    return cloud::error(cloud::kInstanceLimit, made.error().message);
  }
  return made.error();
}

Status edit_instance_tags(const CloudDeps& deps, const std::string& account, const std::string& id,
                          const std::function<Status(CloudTags& tags)>& change) {
  TRY_ASSIGN(const CloudInstance found, find_instance(deps, account, id));
  if (found.is_host) return cloud::error(cloud::kUnsupported, "The server's own host has no tags.");
  return deps.instances.change(id, [&](exports::Instance& one) { return change(one.tags); });
}

Status deregister_instance(const CloudDeps& deps, const std::string& account,
                           const std::string& id) {
  TRY_ASSIGN(const CloudInstance found, find_instance(deps, account, id));
  if (found.is_host) {
    return cloud::error(cloud::kUnsupported, "The server's own host cannot be removed.");
  }
  Status removed = deps.instances.remove(id, deps.catalog);
  if (removed.ok() || removed.error().code != Code::kConflict) return removed;
  return cloud::error(cloud::kIncorrectState, removed.error().message);
}

}  // namespace strata::cloud
