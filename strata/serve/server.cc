// The order of a server's start and stop, and its status.
#include "strata/serve/server.h"

#include <unistd.h>

#include <algorithm>

#include "common/base/codec/text.h"
#include "common/base/log.h"
#include "common/base/thread.h"
#include "common/gateway/parameter_table.h"
#include "objstore/api/s3/delivery/access_log.h"
#include "objstore/services/events/hub.h"
#include "objstore/services/events/report.h"
#include "strata/base/version.h"
#include "strata/control/control_volumes.h"
#include "strata/options/listener_table.h"
#include "strata/serve/emulator_routes.h"
#include "strata/serve/launcher_routes.h"
#include "strata/serve/process.h"
#include "strata/serve/ready_lines.h"
#include "strata/serve/start_steps.h"
#include "strata/serve/stored_conflicts.h"
#include "strata/serve/used_drives.h"

namespace strata::app {
namespace {

// How long a stop waits for the workers' steps. A longer step still ends before the drives close.
constexpr std::chrono::seconds kSchedulerStop{5};

}  // namespace

Server::Server(ServeOptions options, Credentials credentials, InitScripts& scripts)
    : runtime_(std::move(options), std::move(credentials), scripts) {}

Server::~Server() = default;

Result<std::unique_ptr<Server>> Server::start(ServeOptions options, Credentials credentials,
                                              InitScripts& scripts) {
  std::unique_ptr<Server> self(new Server(std::move(options), std::move(credentials), scripts));
  // The first request would wait milliseconds for this table. Without a thread, it still does.
  Result<std::thread> parser =
      start_thread("the server", [] { (void)gateway::ParameterTable::of(gateway::kS3Api); });
  const Status opened = self->open_storage();
  if (parser.ok()) parser->join();
  TRY(opened);
  TRY(self->open_control());
  TRY(self->bind_and_serve());
  self->ready_ms_.store(process_age().count(), std::memory_order_relaxed);
  return self;
}

Status Server::open_storage() {
  if (const Status chosen = runtime_.choose_profiles(); !chosen.ok()) {
    return blame_option(chosen.error());
  }
  TRY(runtime_.open_data_folder());
  TRY(check_drives_are_mounted(runtime_));
  health_.check_for_lost_folders();
  TRY(runtime_.start_threads());
  const bool all_new = testing_.is_all_new();
  TRY(services_.open_objects());
  note_used_drives(runtime_);
  TRY(testing_.settle(services_.objects->objects(), all_new));
  TRY(services_.open_volumes());
  health_.check_filesystems();
  add_gauges(runtime_, services_);
  TRY(services_.open_disk_apis());
  health_.check_for_quarantined_files();
  return {};
}

Status Server::open_control() {
  control_ = std::make_unique<ControlApi>(*runtime_.pool);
  control_->router().add(routes::kGetStatus, [this] { return status(); });
  control_->router().add(routes::kGetHealth, [this] { return health_.readiness(); });
  add_launcher_routes(control_->router(), runtime_, *this);
  mount_control_routes(runtime_, services_, *control_);
  TRY(add_testing_routes(control_->router(), runtime_, services_, testing_));
  TRY(services_.open_queues([this] { return endpoints_->s3_url(); }));
  TRY_ASSIGN(dispatcher_, open_events(runtime_, services_, *control_));
  reset_ = std::make_unique<ServerReset>(runtime_, services_, testing_, *dispatcher_);
  control_->router().add(routes::kReset, [this] { return reset_->reset(); });
  states_ = std::make_unique<ServerStates>(services_, *reset_, *dispatcher_);
  states_->add_routes(control_->router());
  add_emulator_routes(control_->router(), runtime_, *reset_, testing_,
                      [this] { announce_ready(); });
  return {};
}

// Every port is bound before the first is served, so a start that fails has served no request.
Status Server::bind_and_serve() {
  endpoints_ = std::make_unique<HttpEndpoints>(runtime_, services_, health_, testing_, *control_);
  TRY(endpoints_->bind_requested());
  TRY(open_move(runtime_, services_, *control_));
  TRY(services_.blocks->listen(options_));
  TRY(endpoints_->bind_defaults());
  if (services_.move->notice().empty()) {
    const Status set_up = states_->finish_restore() ? Status() : reset_->set_up();
    if (!set_up.ok()) return blame_option(set_up.error());
    warn_about_stored_conflicts(options_, runtime_.credentials, services_.access_deps());
  }
  // Only now is it known whether the data has moved away, and --init or a reset is complete.
  TRY(services_.blocks->start(options_));
  TRY(services_.scheduler->start());
  dispatcher_->begin();
  services_.queues->begin();
  services_.disk_apis->start();
  endpoints_->start();
  return {};
}

void Server::stop(Deadline deadline) {
  runtime_.draining.store(true, std::memory_order_release);
  reset_->wait();
  services_.blocks->snapshots().stop_retries();
  const Status workers =
      services_.scheduler->stop(deadline.earlier(Deadline::after(kSchedulerStop)));
  if (!workers.ok()) log::warning("workers.stop", {{"error", workers.error().to_string()}});
  services_.disk_apis->stop();
  services_.objects->events().feed.close();
  endpoints_->stop_apis(deadline);
  if (workers.ok()) (void)services_.objects->access_log().step();  // it logs its own failures
  runtime_.http_client.stop();
  dispatcher_->stop();
  services_.queues->stop();
  services_.blocks->stop(deadline);
  store::local::ReplicaSet* const drives = services_.objects->drives();
  if (drives != nullptr && !options_.temporary) drives->note_stop_at_close();
  // Last, so that health and status respond while the others drain.
  endpoints_->stop_admin(deadline);
}

void Server::announce_ready() const {
  print_ready_lines(options_, endpoints_->listeners());
}

routes::ServerStatus Server::status() const {
  routes::ServerStatus out;
  out.version = kVersion;
  out.pid = getpid();
  out.data = options_.data;
  out.resident_bytes = resident_bytes();
  out.memory.limit_bytes = runtime_.memory.limit();
  out.memory.used_bytes = own_bytes();
  out.memory.requests_bytes = runtime_.memory.taken();
  out.ready_ms = ready_ms_.load(std::memory_order_relaxed);
  out.uptime_ms = process_age().count();
  const store::StoreStatus store = services_.objects->status();
  out.store = {store, store.drives_in_service()};
  out.clock_offset_seconds = services_.objects->clock().offset().count();
  const ring::EngineInUse io = ring::engine_in_use();
  out.io = {std::string(ring::engine_name(io.engine)), io.reason};
  out.durability = durability_description(out.store, options_.temporary);
  for (const volume::VolumeInfo& volume : services_.blocks->catalog().list()) {
    out.volumes.push_back(describe_volume(volume));
    if (store.cluster) out.volumes.back().local = !volume.in_cluster;
  }
  out.emulation = runtime_.emulator.status();
  out.events = dispatcher_->state();
  out.warnings = health_.warnings();
  events::add_event_warnings(out.events, out.warnings);
  out.testing = testing_.describe();
  for (const ListenerSpec& listener : kListeners) {
    const auto at = endpoints_->listeners().address(listener.name);
    if (at) out.listeners[listener.name] = at->to_string();
  }
  if (const auto at = services_.blocks->tcp()) out.listeners["nbd"] = at->to_string();
  if (const auto path = services_.blocks->socket()) {
    out.listeners["nbd_socket"] = *path;
    out.nbd_socket_encoded = codec::uri_encode(*path, false);
  }
  out.listeners["control"] = control_socket_path(options_.data);
  out.nbd_tls = nbd_tls_name(options_.nbd_tls);
  out.connections.http = endpoints_->listeners().connections();
  out.connections.nbd = services_.blocks->connections();
  return out;
}

BannerInfo Server::banner_info() const {
  BannerInfo out;
  out.version = kVersion;
  out.data = options_.data;
  out.temporary = options_.temporary;
  out.s3 = endpoints_->listeners().address("s3");
  out.website = endpoints_->listeners().address("website");
  out.gcs = endpoints_->listeners().address("gcs");
  out.azure = endpoints_->listeners().address("azure");
  out.gce = endpoints_->listeners().address("gce");
  out.admin = endpoints_->listeners().address("admin");
  out.console = endpoints_->has_console() && out.admin.has_value();
  out.s3_tls = endpoints_->has_tls();
  out.nbd = services_.blocks->tcp();
  out.nbd_tls = options_.nbd_tls;
  out.nbd_socket = services_.blocks->socket();
  for (const device::ExportInfo& volume : services_.blocks->catalog().exports()) {
    out.volumes.push_back(volume.name);
  }
  out.region = options_.region;
  out.any_region = options_.any_region;
  out.credentials = runtime_.credentials;
  out.store = services_.objects->status();
  out.io = ring::engine_in_use();
  out.google_open = runtime_.credentials.trusts(options_.gcs_clients);
  out.azure_open = runtime_.credentials.trusts(options_.azure_clients);
  out.warnings = health_.failed_volumes();
  std::ranges::move(health_.warnings(), std::back_inserter(out.warnings));
  out.durability_warnings = health_.durability_warnings();
  out.testing = testing_.describe();
  out.ready_ms = ready_ms_.load(std::memory_order_relaxed);
  return out;
}

}  // namespace strata::app
