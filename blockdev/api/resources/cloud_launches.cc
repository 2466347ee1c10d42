// Launches instances with their volumes, changes their state, and cleans up abandoned launches.
#include "blockdev/api/resources/cloud_launches.h"

#include "blockdev/api/resources/cloud_errors.h"

namespace strata::cloud {

using exports::InstanceState;

namespace {

// Until then the client may repeat the call, which finishes the launch.
constexpr std::chrono::milliseconds kLaunchAbandoned = std::chrono::seconds(45);

std::string launch_lock(const std::string& account, const exports::Launch& launch) {
  return "launch/" + account + "/" + (launch.token.empty() ? launch.reservation : launch.token);
}

std::string instance_lock(const std::string& id) {
  return "instance/" + id;
}

}  // namespace

Result<std::vector<exports::Instance>> CloudLaunches::find_or_add(const std::string& account,
                                                                  const LaunchSpec& spec) {
  std::vector<exports::Instance> planned;
  exports::Launch next = spec.launch;
  next.state = InstanceState::kPending;
  next.changed_ms = deps_.now_ms();
  for (next.index = 0; next.index < spec.count; ++next.index) {
    const std::string id = cloud_id(exports::kInstancePrefix, deps_.random_id());
    planned.push_back({id, id, account, spec.address, next.changed_ms, spec.tags, next});
  }
  auto added = deps_.instances.add_launched(planned);
  if (!added.ok()) {
    if (added.error().code != Code::kTooLarge) return added;
    return cloud::error(cloud::kInstanceLimit, added.error().message);
  }
  if (added->empty() || added->front().launch->request == spec.launch.request) return added;
  return token_reused();
}

Status CloudLaunches::create_disks(const exports::Instance& instance, const LaunchSpec& spec,
                                   std::vector<std::string>& made) {
  for (const LaunchDisk& disk : spec.disks) {
    CloudVolumeSpec wanted = disk.volume;
    wanted.token = instance.id + ":" + disk.device;
    TRY_ASSIGN(const CloudVolume volume, volumes_.create(instance.account, wanted));
    made.push_back(volume.id);
    if (volume.attachment && volume.attachment->instance == instance.id) continue;
    TRY(volumes_.attach(instance.account, volume.id,
                        AttachOptions{.device = disk.device,
                                      .link = {},
                                      .instance = instance.id,
                                      .ends_with_instance = disk.ends_with_instance,
                                      .at_launch = true}));
  }
  return {};
}

Result<std::vector<std::string>> CloudLaunches::launch(const std::string& account,
                                                       LaunchSpec spec) {
  spec.launch.reservation = cloud_id("r-", deps_.random_id());
  TRY_ASSIGN(const auto at_work, deps_.peers().lock(launch_lock(account, spec.launch)));
  TRY_ASSIGN(const auto all, find_or_add(account, spec));
  std::vector<std::string> ids;
  std::vector<std::string> pending;
  std::vector<std::string> made;
  Status good;
  for (const exports::Instance& one : all) {
    ids.push_back(one.id);
    if (one.launch->state != InstanceState::kPending) continue;
    pending.push_back(one.id);
    if (good.ok()) good = create_disks(one, spec, made);
  }
  if (!good.ok()) {
    for (const std::string& volume : made) (void)volumes_.discard(account, volume);
    for (const std::string& id : pending) (void)deregister_instance(deps_, account, id);
    return good.error();
  }
  for (const std::string& id : pending) TRY(set_state(id, InstanceState::kRunning));
  return ids;
}

Status CloudLaunches::set_state(const std::string& id, InstanceState state) {
  return deps_.instances.change(id, [&](exports::Instance& one) {
    // It was terminated during its launch.
    if (one.launch->state >= InstanceState::kShuttingDown && state < one.launch->state)
      return Status();
    one.launch->state = state;
    one.launch->changed_ms = deps_.now_ms();
    return Status();
  });
}

Status CloudLaunches::check_change(const CloudInstance& instance, InstanceState wanted) {
  const std::string named = "The instance '" + instance.id + "' ";
  if (!instance.launch) {
    return cloud::error(cloud::kUnsupported,
                        named + "is a real machine, which this server does not start or stop.");
  }
  const exports::Launch& now = *instance.launch;
  if (now.state == wanted) return {};
  if (wanted == InstanceState::kTerminated) {
    if (!now.no_termination) return {};
    return cloud::error(cloud::kNotPermitted,
                        named +
                            "may not be terminated. Modify its 'disableApiTermination' "
                            "instance attribute and try again.");
  }
  if (now.state != InstanceState::kRunning && now.state != InstanceState::kStopped) {
    return cloud::error(cloud::kInstanceState, named + "is neither running nor stopped.");
  }
  if (wanted != InstanceState::kStopped || !now.no_stop) return {};
  return cloud::error(cloud::kNotPermitted,
                      named +
                          "may not be stopped. Modify its 'disableApiStop' instance attribute "
                          "and try again.");
}

Status CloudLaunches::change_state(const std::string& account, const std::string& id,
                                   InstanceState wanted) {
  TRY_ASSIGN(const auto at_work, deps_.peers().lock(instance_lock(id)));
  TRY_ASSIGN(const CloudInstance found, find_instance(deps_, account, id));
  TRY(check_change(found, wanted));
  if (found.state() == wanted) return {};
  return wanted == InstanceState::kTerminated ? terminate(account, id) : set_state(id, wanted);
}

void CloudLaunches::finish_abandoned() {
  for (const exports::Instance& one : deps_.instances.list()) {
    if (!one.launch) continue;
    const InstanceState state = one.launch->state;
    const bool stuck = state == InstanceState::kPending &&
                       deps_.now_ms() - one.launch->changed_ms > kLaunchAbandoned.count();
    if (!stuck && state != InstanceState::kShuttingDown) continue;
    const auto launching = deps_.peers().lock(launch_lock(one.account, *one.launch), {});
    const auto changing = deps_.peers().lock(instance_lock(one.id), {});
    if (!launching.ok() || !changing.ok()) continue;
    const auto now = find_instance(deps_, one.account, one.id);
    if (now.ok() && now->state() == state) (void)terminate(one.account, one.id);
  }
}

Status CloudLaunches::terminate(const std::string& account, const std::string& id) {
  // This state blocks new attachments. After a failure the next call resumes the termination.
  TRY(set_state(id, InstanceState::kShuttingDown));
  TRY_ASSIGN(const auto all, volumes_.attached_to(account, id));
  for (const CloudVolume& one : all) TRY(volumes_.take_from(account, one.id, id));
  return set_state(id, InstanceState::kTerminated);
}

}  // namespace strata::cloud
