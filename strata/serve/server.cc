// The order of a server's start and stop, and its status.
#include "strata/serve/server.h"

#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/log.h"
#include "objstore/services/events/hub.h"
#include "objstore/services/events/report.h"
#include "strata/base/control_paths.h"
#include "strata/base/version.h"
#include "strata/control/control_health.h"
#include "strata/serve/control_routes.h"
#include "strata/serve/event_setup.h"
#include "strata/serve/gauges.h"
#include "strata/serve/move_setup.h"
#include "strata/serve/process.h"
#include "strata/serve/testing_routes.h"

namespace strata::app {
namespace {

// How long a stop waits for the workers' steps. A longer step still ends before the drives close.
constexpr std::chrono::seconds kSchedulerStop{5};

}  // namespace

Server::Server(ServeOptions options, Credentials credentials)
    : runtime_(std::move(options), std::move(credentials)) {}

Server::~Server() = default;

Result<std::unique_ptr<Server>> Server::start(ServeOptions options, Credentials credentials) {
  std::unique_ptr<Server> self(new Server(std::move(options), std::move(credentials)));
  TRY(self->open_storage());
  TRY(self->open_control());
  TRY(self->bind_and_serve());
  self->ready_ms_.store(process_age().count(), std::memory_order_relaxed);
  return self;
}

Status Server::open_storage() {
  TRY(runtime_.choose_profiles());
  TRY(runtime_.open_data_folder());
  health_.check_for_lost_folders();
  TRY(runtime_.start_threads());
  const bool all_new = testing_.is_all_new();
  TRY(services_.open_objects());
  TRY(testing_.settle(services_.objects->objects(), all_new));
  TRY(services_.open_volumes());
  health_.check_filesystems();
  add_gauges(runtime_, services_);
  TRY(services_.open_disk_apis());
  health_.check_for_quarantined_files();
  return {};
}

Status Server::open_control() {
  control_ = std::make_unique<ControlApi>(*runtime_.pool, [this] {
    nlohmann::json out = status_json(status());
    out.update(codec::write_json(runtime_.emulator.status()));
    events::describe_events(*dispatcher_, out);
    return out;
  });
  control_->mount(kHealthPath, health_route([this] { return health_.readiness(); }));
  mount_control_routes(runtime_, services_, *control_);
  TRY(add_testing_routes(control_->router(), runtime_, services_, testing_));
  TRY(services_.open_queues([this] { return endpoints_->s3_url(); }));
  TRY_ASSIGN(dispatcher_, open_events(runtime_, services_, *control_));
  reset_ = std::make_unique<ServerReset>(runtime_, services_, testing_, *dispatcher_);
  control_->router().add(routes::kReset, [this] { return reset_->reset(); });
  return {};
}

// Every port is bound before the first is served, so a start that fails has served no request.
Status Server::bind_and_serve() {
  endpoints_ = std::make_unique<HttpEndpoints>(runtime_, services_, health_, testing_, *control_);
  TRY(endpoints_->bind_requested());
  TRY(open_move(runtime_, services_, *control_));
  TRY(services_.blocks->listen(options_));
  TRY(endpoints_->bind_defaults());
  if (services_.move->notice().empty()) TRY(reset_->set_up());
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
  if (const Status stopped =
          services_.scheduler->stop(deadline.earlier(Deadline::after(kSchedulerStop)));
      !stopped.ok()) {
    log::warning("workers.stop", {{"error", stopped.error().to_string()}});
  }
  services_.disk_apis->stop();
  services_.objects->events().feed.close();
  endpoints_->stop_apis(deadline);
  runtime_.http_client.stop();
  dispatcher_->stop();
  services_.queues->stop();
  services_.blocks->stop(deadline);
  // Last, so that health and status respond while the others drain.
  endpoints_->stop_admin(deadline);
}

std::vector<ListenerStatus> Server::listeners() const {
  std::vector<ListenerStatus> out;
  for (const char* api : {"s3", "website", "gcs", "azure", "gce", "admin"}) {
    if (const auto address = endpoints_->listeners().address(api))
      out.push_back({api, address->to_string()});
  }
  if (const auto address = services_.blocks->tcp()) out.push_back({"nbd", address->to_string()});
  if (const auto path = services_.blocks->socket()) out.push_back({"nbd_socket", *path});
  out.push_back({"control", control_socket_path(options_.data)});
  return out;
}

ServerStatus Server::status() const {
  ServerStatus out;
  out.version = kVersion;
  out.process_id = getpid();
  out.data = options_.data;
  out.resident_bytes = resident_bytes();
  out.memory_limit_bytes = runtime_.memory.limit();
  out.memory_used_bytes = own_bytes();
  out.memory_requests_bytes = runtime_.memory.taken();
  out.ready_ms = ready_ms_.load(std::memory_order_relaxed);
  out.uptime_ms = process_age().count();
  out.store = services_.objects->status();
  out.clock_offset_seconds = services_.objects->clock().offset().count();
  out.io = ring::engine_in_use();
  out.durability = durability_description(out.store);
  out.volumes = services_.blocks->catalog().list();
  out.warnings = health_.warnings();
  out.testing = testing_.describe();
  out.listeners = listeners();
  out.nbd_tls = nbd_tls_name(options_.nbd_tls);
  out.http_connections = endpoints_->listeners().connections();
  out.nbd_connections = services_.blocks->connections();
  return out;
}

BannerInfo Server::banner_info() const {
  BannerInfo out;
  out.version = kVersion;
  out.data = options_.data;
  out.s3 = endpoints_->listeners().address("s3");
  out.website = endpoints_->listeners().address("website");
  out.gcs = endpoints_->listeners().address("gcs");
  out.azure = endpoints_->listeners().address("azure");
  out.gce = endpoints_->listeners().address("gce");
  out.admin = endpoints_->listeners().address("admin");
  out.console = endpoints_->has_console();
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
