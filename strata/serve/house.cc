#include "strata/serve/house.h"

#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/async/socket.h"
#include "common/base/descriptors.h"
#include "common/base/log.h"
#include "common/base/thread.h"
#include "common/codec/json.h"
#include "common/emulation/routes.h"
#include "common/front/clock_route.h"
#include "common/io/filesystem_traits.h"
#include "common/io/posix_file_system.h"
#include "common/io/text_file.h"
#include "objstore/events/report.h"
#include "objstore/s3/s3_dialect.h"
#include "strata/base/git_ignore.h"
#include "strata/base/version.h"
#include "strata/control/control_access.h"
#include "strata/control/control_attachments.h"
#include "strata/control/control_buckets.h"
#include "strata/control/control_drives.h"
#include "strata/control/control_exports.h"
#include "strata/control/control_health.h"
#include "strata/control/control_instances.h"
#include "strata/control/control_keys.h"
#include "strata/control/control_scrub.h"
#include "strata/control/control_snapshots.h"
#include "strata/control/control_ublk.h"
#include "strata/control/control_verify.h"
#include "strata/control/control_volumes.h"
#include "strata/control/control_workers.h"
#include "strata/serve/api_names.h"
#include "strata/serve/ports.h"
#include "strata/serve/process.h"
#include "strata/serve/snapshot_places.h"

namespace strata::roof {
namespace {

// Threads for code that blocks: drives wait for flushes, so more of them than cores.
constexpr size_t kPoolThreads = 16;
// Workers' steps are short; one that is not ends before the drives are closed.
constexpr std::chrono::seconds kCrewStop{5};
// What the server takes before it serves anybody, and what indexes hold of changes under load.
constexpr uint64_t kProgramBytes = 48 * kMiB + front::Journal::kMemoryBytes;
constexpr uint64_t kIndexWritesLikely = 64 * kMiB;
// What a connection takes while it rests, with its socket.
constexpr uint64_t kConnectionBytes = 48 * kKiB;

}  // namespace

House::House(ServeOptions options, Credentials credentials)
    : options_(std::move(options)),
      credentials_(std::move(credentials)),
      files_(std::make_unique<io::PosixFileSystem>()),
      memory_(options_.memory_bytes),
      emulator_(api_names(), options_.testing) {}

House::~House() = default;

Result<std::unique_ptr<House>> House::start(ServeOptions options, Credentials credentials) {
  std::unique_ptr<House> self(new House(std::move(options), std::move(credentials)));
  TRY(self->choose_profiles());
  TRY(self->open_rooms());
  self->add_gauges();
  TRY(self->open_servers());
  self->ready_ms_.store(process_age().count(), std::memory_order_relaxed);
  return self;
}

Status House::choose_profiles() {
  Result<std::string> own = std::string();
  if (!options_.profile_file.empty()) {
    own = io::read_text_file(*files_, options_.profile_file, codec::kJsonRequestBytesMax);
  }
  if (!own.ok()) return Error(Code::kInvalidArgument, "--profile-file: " + own.error().message);
  return emulator_.choose_profiles(options_.object_profiles, *own);
}

Status House::open_rooms() {
  TRY_ASSIGN(data_folder_, DataFolder::open(*files_, options_.data, getpid()));
  TRY(check_ports(options_));
  const bool has_drives = options_.store_pool.empty();
  const std::vector<std::string> drives = has_drives ? options_.drives : std::vector<std::string>();
  const bool by_default = has_drives && !options_.drives_given;
  TRY_ASSIGN(drive_list_, DriveList::open(*files_, options_.data, drives, by_default));
  std::vector<std::string> named = drive_list_->paths();
  named.push_back(options_.kms_key_file);
  keep_out_of_git(*files_, options_.data, named);
  TRY(check_descriptors(descriptors_max(), options_.threads, drive_list_->paths().size()));
  warn_of_lost_folders();
  TRY_ASSIGN(std::thread trial, start_thread("the server", [] {}));
  trial.join();
  const uint64_t writes = options_.index_write_bytes * options_.drives.size();
  memory_watch_ = std::make_unique<MemoryWatch>(
      memory_, kProgramBytes + options_.index_cache_bytes + std::min(writes, kIndexWritesLikely));
  store_pool_ = std::make_unique<async::BlockingPool>("pool", kPoolThreads);
  TRY_ASSIGN(trial, start_thread("the server", [] {}));
  trial.join();
  pool_ = std::make_unique<async::BlockingPool>("calls", kPoolThreads);
  TRY_ASSIGN(loops_, async::LoopThreads::start(options_.threads));
  // Drives and volumes that share a filesystem share its free space.
  const auto ledger = std::make_shared<io::SpaceLedger>();
  const auto has_profile = [this](std::string_view bucket) {
    return emulator_.profiles.of(bucket) != nullptr;
  };
  const ObjectHalf::Ground ground{*files_,   clock_,       random_, *store_pool_, *loops_,
                                  registry_, *drive_list_, ledger,  memory_,      has_profile};
  ServeOptions options = options_;
  options.drives = drive_list_->paths();
  const bool all_new = is_all_new();
  TRY_ASSIGN(objects_, ObjectHalf::open(options, credentials_, ground));
  TRY(settle_testing_mark(all_new));
  crew_ = std::make_unique<worker::Crew>(*files_, workers_path(options_.data), clock_);
  for (const worker::Job& job : objects_->workers()) crew_->add(*job.worker, job.default_rate);
  volume_keys_ = std::make_unique<encryption::VolumeKeys>(objects_->keys(), random_);
  TRY_ASSIGN(blocks_,
             BlockHalf::open(options_,
                             {*files_, clock_, random_, registry_, memory_, *ledger, *volume_keys_,
                              objects_->peers()},
                             snapshot_places(*objects_, *loops_, clock_, options_.region)));
  for (const worker::Job& job : blocks_->snapshots().workers()) {
    crew_->add(*job.worker, job.default_rate);
  }
  crew_->add(blocks_->uploads(), 0);
  look_at_folders();
  return {};
}

// Whoever uses them must know before he relies on them.
void House::look_at_folders() {
  std::vector<std::string> folders = {options_.data};
  for (const std::string& drive : drive_list_->paths()) {
    // Drives inside the data folder are mostly on its filesystem, and then said with it.
    if (!drive.starts_with(options_.data)) folders.push_back(drive);
  }
  for (const std::string& folder : folders) {
    for (std::string& missing : io::missing_promises(folder)) {
      log::warning("folder.missing_promise", {{"folder", folder}, {"promise", missing}});
      missing_promises_.push_back(std::move(missing));
    }
  }
}

// Idle connections must not take what requests need.
http::ServerLimits House::web_limits() noexcept {
  http::ServerLimits limits;
  limits.memory = &memory_;
  limits.connections_max =
      std::min<size_t>(limits.connections_max, options_.memory_bytes / kConnectionBytes);
  return limits;
}

Status House::open_apis(bool by_default) {
  const front::WebServer::More plain{.journal = &journal_, .rules = &emulator_};
  const front::WebServer::More secure{.tls = certificate_ ? &certificate_->current() : nullptr,
                                      .journal = &journal_,
                                      .rules = &emulator_};
  const http::ServerLimits limits = web_limits();
  const OtherClouds& others = other_clouds_;
  const Listeners::Row rows[] = {
      {"s3", options_.s3, s3_doors_.get(), false, limits, secure},
      {"website", options_.website, &objects_->website(), false, limits, plain},
      {"gcs", options_.gcs, gcs_doors_.get(), !options_.gcs_given, limits, secure},
      {"gcs_plain", options_.gcs_plain, gcs_doors_.get(), false, limits, plain},
      {"azure", options_.azure, others.azure.get(), !options_.azure_given, limits, secure},
      {"gce", options_.gce, others.gce.get(), !options_.gce_given, limits, secure},
  };
  for (Listeners::Row row : rows) {
    if (testing_folder_) row.more.gate = &gate_;
    row.more.admit = objects_->admission();
    if (row.by_default == by_default) TRY(web_->open(std::move(row)));
  }
  return {};
}

// What a cluster does itself is refused.
void House::mount_drives() {
  replica::ReplicaSet* const drives = objects_->drives();
  if (drives != nullptr) {
    control_handler_->mount(kVerifyPath, verify_route(drives->inspector(), draining_));
    control_handler_->mount(kScrubPath, scrub_route(*crew_, drives->scrub()));
    control_handler_->mount(kDrivesPath, drives_route(*drives, *files_, *drive_list_));
    return;
  }
  const ControlRoute refuse = [](const std::string&, const std::string&, const std::string&) {
    return control_error(
        Error(Code::kUnsupported,
              "the objects are in a Ceph cluster, which looks after its drives and "
              "copies itself: see `ceph status`"));
  };
  for (const auto& path : {kVerifyPath, kScrubPath, kDrivesPath}) {
    control_handler_->mount(std::string(path), refuse);
  }
}

Status House::mount_volumes() {
  const std::string owner = objects_->directory().owner_account();
  control_handler_->mount(kVolumesPath, volumes_route(blocks_->volumes()));
  control_handler_->mount(kImageFilesPath, image_files_route(blocks_->catalog()));
  const auto disconnect = [this](const std::string& name) { blocks_->disconnect(name); };
  control_handler_->mount(kAttachmentsPath, attachments_route(blocks_->catalog(), disconnect));
  const cloud::CloudGround ground{
      blocks_->catalog(),
      blocks_->snapshots(),
      blocks_->uploads(),
      *crew_,
      *files_,
      clock_,
      random_,
      absolute_path(options_.data),
      blocks_->server_id(),
      owner,
      blocks_->volumes(),
      cloud_help(objects_->service().key_place(), absolute_path(options_.data)),
      blocks_->instances(),
      disconnect,
      options_.cloud_state_delay};
  TRY_ASSIGN(cloud_front_, CloudFront::open(ground, *objects_, *loops_, *pool_, options_.region));
  control_handler_->mount(kInstancesPath,
                          instances_route(blocks_->instances(), blocks_->catalog(), owner));
  control_handler_->mount(kUblkPath, ublk_route(blocks_->ublk_devices()));
  control_handler_->mount(kExportsPath, exports_route(blocks_->vhost_exports()));
  control_handler_->mount(kSnapshotsPath, snapshots_route(blocks_->snapshots(), *crew_));
  control_handler_->mount(kWorkersPath, workers_route(*crew_));
  return {};
}

Status House::open_servers() {
  admin_handler_ = std::make_unique<AdminHandler>(registry_, [this] { return readiness(); });
  control_handler_ = std::make_unique<ControlHandler>(*pool_, [this] {
    nlohmann::json out = status_json(status());
    emulator_.describe(out);
    events::describe_events(*courier_, out);
    return out;
  });
  for (auto& [path, route] : emulation::emulation_routes(emulator_)) {
    control_handler_->mount(path, std::move(route));
  }
  control_handler_->mount(kHealthPath, health_route([this] { return readiness(); }));
  TRY(mount_volumes());
  warn_of_lists_set_aside();
  mount_drives();
  mount_reset();
  TRY(mount_journal_and_cost());
  TRY(open_events());
  const AccessGround access{
      objects_->directory(), objects_->objects(), *loops_, objects_->clock(), random_,
      options_.region};
  control_handler_->mount(kExplainAccessPath, explain_access_route(access));
  control_handler_->mount(kAccountsPath, accounts_route(access));
  control_handler_->mount(kUsersPath, users_route(access));
  const auto advance = [this](std::chrono::seconds by) { return advance_clock(by); };
  control_handler_->mount(kClockPath, front::clock_route(objects_->clock(), advance));
  control_handler_->mount(kKeysPath, keys_route(objects_->keys()));
  control_handler_->mount(
      kBucketsPath,
      buckets_route({objects_->objects(), *loops_, options_.region,
                     options_.new_buckets_open ? s3::NewBuckets::kOpen : s3::NewBuckets::kClosed}));
  // Every port is bound before the first is served: a start that fails has answered nobody.
  if (!options_.tls_files.certificate.empty()) {
    TRY_ASSIGN(certificate_,
               CertificateWatch::start(*files_, options_.tls_files, {"http/1.1", "http/1.0"}));
  }
  aws_port_ = std::make_unique<AwsPort>(objects_->s3(), *cloud_front_, *queues_, *admin_handler_,
                                        objects_->objects(), options_.public_metrics);
  TRY_ASSIGN(other_clouds_,
             OtherClouds::open(options_, credentials_,
                               {objects_->service(), *cloud_front_, *files_, random_}));
  make_doors();
  web_ = std::make_unique<Listeners>(options_, *loops_, registry_);
  TRY(open_apis(false));
  if (options_.admin) TRY(open_admin(access));
  TRY_ASSIGN(async::Listener control,
             async::Listener::unix_socket(control_socket_path(options_.data), 0600));
  http::ServerLimits control_limits;
  control_limits.connections_max = kOperatorConnectionsMax;
  control_server_ = std::make_unique<front::WebServer>(
      "control", *loops_, std::move(control), *control_handler_, registry_, control_limits);
  TRY(open_move());
  TRY(blocks_->listen(options_));
  TRY(open_apis(true));  // last, so that they take no port that was asked for
  if (move_->notice().empty()) TRY(set_up());
  // Only now is it known whether the data has moved away, and what the start was to make or remove
  // is done.
  TRY(blocks_->start(options_));
  TRY(crew_->start());
  courier_->begin();
  queues_->begin();
  cloud_front_->start();
  web_->start();
  control_server_->start();
  return {};
}

void House::stop(Deadline deadline) {
  draining_.store(true, std::memory_order_release);
  {
    const MutexLock reset_has_ended(resetting_);
  }
  blocks_->snapshots().stop_retries();
  if (const Status stopped = crew_->stop(deadline.earlier(Deadline::after(kCrewStop)));
      !stopped.ok()) {
    log::warning("workers.stop", {{"error", stopped.error().to_string()}});
  }
  cloud_front_->stop();
  objects_->events().feed.close();
  web_->stop_apis(deadline);
  stop_events();
  queues_->stop();
  blocks_->stop(deadline);
  if (comparison_) comparison_->end();
  if (images_) images_->stop();
  // Last, so that health and status answer while the others drain.
  control_server_->stop(deadline);
  web_->stop_admin(deadline);
}

std::vector<ListenerStatus> House::listeners() const {
  std::vector<ListenerStatus> out;
  for (const char* wire : {"s3", "website", "gcs", "azure", "gce", "admin"}) {
    if (const auto address = web_->address(wire)) out.push_back({wire, address->to_string()});
  }
  if (const auto address = blocks_->tcp()) out.push_back({"nbd", address->to_string()});
  if (const auto path = blocks_->socket()) out.push_back({"nbd_socket", *path});
  out.push_back({"control", control_socket_path(options_.data)});
  return out;
}

ServerStatus House::status() const {
  ServerStatus out;
  out.version = kVersion;
  out.process_id = getpid();
  out.data = options_.data;
  out.resident_bytes = resident_bytes();
  out.memory_limit_bytes = memory_.limit();
  out.memory_used_bytes = own_bytes();
  out.memory_requests_bytes = memory_.taken();
  out.ready_ms = ready_ms_.load(std::memory_order_relaxed);
  out.uptime_ms = process_age().count();
  out.store = objects_->status();
  out.clock_offset_seconds = objects_->clock().offset().count();
  out.io = ring::engine_in_use();
  out.durability = durability_words(out.store);
  out.volumes = blocks_->catalog().list();
  out.warnings = warnings();
  out.testing = testing_words();
  out.listeners = listeners();
  out.nbd_tls = nbd_tls_name(options_.nbd_tls);
  out.http_connections = web_->connections();
  out.nbd_connections = blocks_->connections();
  return out;
}

BannerFacts House::facts() const {
  BannerFacts out;
  out.version = kVersion;
  out.data = options_.data;
  out.s3 = web_->address("s3");
  out.website = web_->address("website");
  out.gcs = web_->address("gcs");
  out.azure = web_->address("azure");
  out.gce = web_->address("gce");
  out.admin = web_->address("admin");
  out.console = console_ != nullptr;
  out.s3_tls = certificate_ != nullptr;
  out.nbd = blocks_->tcp();
  out.nbd_tls = options_.nbd_tls;
  out.nbd_socket = blocks_->socket();
  for (const device::ExportInfo& volume : blocks_->catalog().exports()) {
    out.volumes.push_back(volume.name);
  }
  out.region = options_.region;
  out.any_region = options_.any_region;
  out.credentials = credentials_;
  out.store = objects_->status();
  out.io = ring::engine_in_use();
  out.google_open = credentials_.trusts(options_.gcs_clients);
  out.azure_open = credentials_.trusts(options_.azure_clients);
  out.warnings = failed_volumes();
  std::ranges::move(warnings(), std::back_inserter(out.warnings));
  out.missing_promises = missing_promises_;
  out.testing = testing_words();
  out.ready_ms = ready_ms_.load(std::memory_order_relaxed);
  return out;
}

void House::add_gauges() {
  registry_.gauge("strata_resident_memory_bytes", "Physical memory in use.", {},
                  [] { return static_cast<double>(resident_bytes()); });
  const ring::EngineInUse io = ring::engine_in_use();
  registry_.gauge("strata_io_engine", "1 for how sockets and files are used, and why so.",
                  {{"engine", std::string(ring::engine_name(io.engine))}, {"reason", io.reason}},
                  [] { return 1.0; });
  registry_.gauge("strata_memory_limit_bytes", "Memory that the server may use (--memory).", {},
                  [this] { return static_cast<double>(memory_.limit()); });
  registry_.gauge("strata_memory_used_bytes", "Of that, in use now: without mapped files.", {},
                  [] { return static_cast<double>(own_bytes()); });
  registry_.gauge("strata_memory_requests_bytes", "Held for requests under way.", {},
                  [this] { return static_cast<double>(memory_.taken()); });
  registry_.gauge("strata_memory_waits", "Requests that waited for memory since the start.", {},
                  [this] { return static_cast<double>(memory_.waits()); });
  registry_.gauge("strata_memory_refusals", "Of them, those that were refused with 503 SlowDown.",
                  {}, [this] { return static_cast<double>(memory_.refusals()); });
  registry_.gauge("strata_drives_in_service", "Drives that serve objects.", {},
                  [this] { return static_cast<double>(objects_->status().drives_in_service()); });
  registry_.gauge("strata_durability_relaxed",
                  "1 while a success may be answered before it is flushed (--durability relaxed).",
                  {}, [this] { return objects_->status().relaxed ? 1.0 : 0.0; });
  registry_.gauge("strata_corrupt_found", "Bad copies met since the start.", {},
                  [this] { return static_cast<double>(objects_->status().corrupt_found); });
  registry_.gauge("strata_corrupt_healed", "Bad copies replaced from a good one.", {},
                  [this] { return static_cast<double>(objects_->status().corrupt_healed); });
  registry_.gauge("strata_hedged_reads", "Reads that were asked of another drive too.", {},
                  [this] { return static_cast<double>(objects_->status().hedged_reads); });
  replica::ReplicaSet* const drives = objects_->drives();
  if (drives != nullptr) {
    registry_.gauge("strata_deleted_rows_passed", "Deleted rows that listings had to walk over.",
                    {}, [drives] { return static_cast<double>(drives->deleted_passed()); });
  }
  add_worker_gauges(registry_, *crew_, drives == nullptr ? nullptr : &drives->scrub());
  std::vector<std::string> paths = drive_list_->paths();
  if (const replica::StoreStatus store = objects_->status(); store.cluster) {
    for (const replica::DriveStatus& pool : store.drives) paths.push_back(pool.path);
  }
  for (const std::string& path : paths) {
    const auto drive = [this, path]() {
      for (const replica::DriveStatus& one : objects_->status().drives) {
        if (one.path == path) return one;
      }
      return replica::DriveStatus{};
    };
    const metrics::Labels labels = {{"drive", path}};
    registry_.gauge("strata_drive_capacity_bytes", "Size of the drive's filesystem.", labels,
                    [drive] { return static_cast<double>(drive().capacity_bytes); });
    registry_.gauge("strata_drive_available_bytes", "Bytes free for this program.", labels,
                    [drive] { return static_cast<double>(drive().available_bytes); });
    registry_.gauge("strata_drive_in_service", "1 while the drive serves.", labels,
                    [drive] { return drive().in_service ? 1.0 : 0.0; });
    registry_.gauge("strata_drive_full", "1 while the drive refuses new data for lack of space.",
                    labels, [drive] { return drive().full ? 1.0 : 0.0; });
    registry_.gauge("strata_drive_suspect", "1 while the drive is asked last: its reads take long.",
                    labels, [drive] { return drive().suspect ? 1.0 : 0.0; });
  }
}

}  // namespace strata::roof
