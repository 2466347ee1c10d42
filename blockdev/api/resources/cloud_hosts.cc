// Registers this host, removes dead peers' hosts, and sends and executes attach orders.
#include "blockdev/api/resources/cloud_hosts.h"

#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include <algorithm>

#include "blockdev/api/resources/cloud_errors.h"
#include "common/base/log.h"
#include "common/base/wait_until.h"

namespace strata::cloud {
namespace {

using exports::Host;
using exports::HostOrder;
using exports::InstanceList;

// The recurring item of the retry queue; all other items are ids of orders.
constexpr const char* kHostScanItem = "hosts";
constexpr size_t kHostThreads = 4;
// Longer than a killed server seems alive, and less than the minute that clients wait.
constexpr std::chrono::seconds kOrderTimeout{50};
// Past this age no server is waiting for an order.
constexpr std::chrono::milliseconds kOrderLife = std::chrono::minutes(5);

std::string host_lock(const std::string& server) {
  return "host/" + server;
}

Status outcome_of(const HostOrder& done) {
  if (done.problem.empty()) return {};
  for (const std::string_view reason : {kVolumeInUse, kDeviceInUse, kNoVolume, kNoInstance}) {
    if (done.reason == reason) return cloud::error(reason, done.problem);
  }
  return cloud::error(cloud::kIncorrectState, done.problem);
}

int64_t host_uptime_ms() {
  struct sysinfo info{};
  return sysinfo(&info) == 0 ? int64_t{info.uptime} * 1000 : 0;
}

}  // namespace

Host this_host(const CloudDeps& deps) {
  // Computed once: the uptime has whole seconds, and lists are sorted and paged by this time.
  static const int64_t kBootedMs = deps.now_ms() - host_uptime_ms();
  Host out{.server = deps.host, .name = {}, .architecture = {}, .booted_ms = kBootedMs};
  utsname names{};
  if (uname(&names) == 0) {
    out.name = names.nodename;
    out.architecture = names.machine == std::string_view("aarch64") ? "arm64" : names.machine;
  }
  return out;
}

CloudHosts::CloudHosts(const CloudDeps& deps, Callbacks callbacks)
    : deps_(deps),
      callbacks_(std::move(callbacks)),
      retries_(
          [this](const std::string& item) {
            if (item != kHostScanItem) return handle_order(item).ok();
            (void)poll_hosts();
            return false;
          },
          kHostThreads) {}

void CloudHosts::start() {
  if (!deps_.instances.is_shared()) return;
  // Register now, so that peers know this host by the time this server is ready.
  if (const Status entered = register_host(); !entered.ok()) {
    log::info("disks.host_waits", {{"error", entered.error().to_string()}});
  }
  retries_.add(kHostScanItem);
}

void CloudHosts::stop() {
  retries_.stop();
  alive_.reset();
}

std::string CloudHosts::server_of(const std::string& instance) const {
  const auto list = deps_.instances.now();
  const auto found = std::ranges::find(list->hosts, instance, &Host::instance);
  return found == list->hosts.end() || found->server == deps_.host ? "" : found->server;
}

// After a crash the previous process still holds the lock for half a minute.
Status CloudHosts::register_host() {
  const auto list = deps_.instances.now();
  if (alive_ && alive_->held() && std::ranges::count(list->hosts, deps_.host, &Host::server) != 0) {
    return {};
  }
  if (!alive_ || !alive_->held()) {
    alive_.reset();
    TRY_ASSIGN(alive_, deps_.peers().lock(host_lock(deps_.host), {}));
  }
  const Host own = this_host(deps_);
  return deps_.instances.update([&](InstanceList& now) {
    const auto found = std::ranges::find(now.hosts, own.server, &Host::server);
    (found == now.hosts.end() ? now.hosts.emplace_back() : *found) = own;
    return Status();
  });
}

Status CloudHosts::poll_hosts() {
  TRY(deps_.instances.refresh());
  (void)register_host();
  const auto list = deps_.instances.now();
  for (const HostOrder& order : list->orders) {
    if (order.server == deps_.host && order.state == HostOrder::State::kOpen) {
      retries_.add(order.id);
    }
  }
  // Each server checks only the next one, so its work does not grow with their number.
  auto next = std::ranges::find(list->hosts, deps_.host, &Host::server);
  if (next != list->hosts.end()) ++next;
  if (next == list->hosts.end()) next = list->hosts.begin();
  if (next != list->hosts.end() && next->server != deps_.host) TRY(drop_if_gone(*next));
  return callbacks_.list_attachments();
}

Status CloudHosts::drop_if_gone(const Host& host) {
  TRY_ASSIGN(const bool alive, deps_.peers().is_locked(host_lock(host.server)));
  if (alive) return {};
  // If that server is just coming back, it registers its host and attachments again.
  TRY(deps_.instances.update([&](InstanceList& list) {
    std::erase_if(list.hosts, [&](const Host& one) { return one.server == host.server; });
    std::erase_if(list.reservations,
                  [&](const auto& one) { return one.instance == host.instance(); });
    return Status();
  }));
  log::info("disks.host_gone", {{"instance", host.instance()}, {"host", host.name}});
  return {};
}

Status CloudHosts::handle_order(const std::string& order_id) {
  std::optional<HostOrder> taken;
  TRY(deps_.instances.update([&](InstanceList& list) {
    taken.reset();
    const auto found = std::ranges::find(list.orders, order_id, &HostOrder::id);
    if (found == list.orders.end() || found->state != HostOrder::State::kOpen) return Status();
    found->state = HostOrder::State::kTaken;
    taken = *found;
    return Status();
  }));
  if (!taken) return {};
  const Status done = callbacks_.execute_order(*taken);
  return deps_.instances.update([&](InstanceList& list) {
    const auto found = std::ranges::find(list.orders, order_id, &HostOrder::id);
    if (found == list.orders.end()) return Status();
    found->state = HostOrder::State::kDone;
    if (!done.ok()) {
      found->reason = done.error().reason;
      found->problem = done.error().message;
    }
    return Status();
  });
}

Status CloudHosts::send(HostOrder order) {
  order.id = deps_.random_id();
  order.given_ms = deps_.now_ms();
  TRY(deps_.instances.update([&](InstanceList& list) {
    std::erase_if(list.orders, [&](const HostOrder& one) {
      return order.given_ms - one.given_ms > kOrderLife.count();
    });
    list.orders.push_back(order);
    return Status();
  }));
  const std::string instance = Host{order.server, "", ""}.instance();
  const auto record_state = [&](const InstanceList& list) {
    const auto found = std::ranges::find(list.orders, order.id, &HostOrder::id);
    if (found != list.orders.end()) order = *found;
  };
  const auto ended = [&] {
    if (deps_.instances.refresh().ok()) record_state(*deps_.instances.now());
    return order.state == HostOrder::State::kDone || server_of(instance).empty();
  };
  (void)wait_until(ended, kOrderTimeout);
  const Status withdrawn = deps_.instances.update([&](InstanceList& list) {
    record_state(list);
    std::erase_if(list.orders, [&](const HostOrder& one) { return one.id == order.id; });
    return Status();
  });
  if (order.state == HostOrder::State::kDone) return outcome_of(order);
  TRY(Status(withdrawn));
  if (server_of(instance).empty()) {
    return order.device.empty() ? Status() : cloud::no_instance(instance);
  }
  return cloud::error(cloud::kInstanceState, "The server on the instance '" + instance + "' " +
                                                 (order.state == HostOrder::State::kOpen
                                                      ? "does not answer. Nothing was changed."
                                                      : "has begun, and not finished in time."));
}

}  // namespace strata::cloud
