// Opens the store and the layers above it, and creates the configured buckets.
#include "strata/serve/object_server.h"

#include <fmt/format.h>

#include "blockdev/export/registry/instance_list.h"
#include "blockdev/volume/snapshot/repository/claims.h"
#include "common/base/error_values.h"
#include "common/base/log.h"
#include "objstore/api/azure/lake/expiry_worker.h"
#include "objstore/api/s3/delivery/access_log.h"
#include "objstore/api/s3/delivery/inventory_worker.h"
#include "objstore/api/s3/delivery/replication_target.h"
#include "objstore/object/encryption/key_ring.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/wipe.h"
#include "objstore/services/iam/revocation.h"
#include "objstore/services/migration/move_markers.h"
#include "objstore/services/states/state_catalog.h"
#include "objstore/store/ceph/cluster_peers.h"
#include "objstore/store/error_variants.h"
#include "objstore/store/local/members/replica_set.h"
#include "strata/control/public_bucket.h"
#include "strata/snapshot_backend/snapshot_bucket.h"

namespace strata::app {
namespace {

// The options outlive the task.
async::Task<Status> ensure_buckets(object::ObjectStore& objects, const ServeOptions& options) {
  const auto kind = options.new_buckets_open ? s3::NewBuckets::kOpen : s3::NewBuckets::kClosed;
  for (const std::string& name : options.buckets) {
    object::CreateBucketRequest create;
    create.name = name;
    create.region = options.region;
    create.settings = s3::settings_of_new(kind);
    const auto access = options.public_buckets.find(name);
    if (access != options.public_buckets.end()) {
      open_to_public(create.settings, name, access->second);
    }
    Status made = co_await objects.create_bucket(std::move(create));
    if (made.ok() || made.error().reason == object::reason::kBucketExists) continue;
    // The bucket may exist on a missing drive; the other buckets are served meanwhile.
    if (made.error().reason == object::reason::kTooFewDrives) {
      log::warning("bucket", {{"name", name}, {"error", made.error().to_string()}});
      continue;
    }
    co_return blame_option(made.error().with_context(fmt::format("cannot make bucket {}", name)));
  }
  co_return Status();
}

// A missing drive does not fail the start: the next start hides the bucket.
async::Task<Status> hide_snapshots(object::ObjectStore& objects, std::string region,
                                   std::string reader) {
  const Status kept =
      co_await ensure_snapshot_bucket(objects, std::move(region), std::move(reader));
  if (kept.ok()) co_return Status();
  if (kept.error().reason != object::reason::kTooFewDrives) {
    co_return kept.error().with_context("the bucket of snapshots cannot be made ready");
  }
  log::warning("bucket", {{"name", kSnapshotBucket}, {"error", kept.error().to_string()}});
  co_return Status();
}

// The accounts are stored together like one object, so with one replica they are on one drive.
Error without_accounts(const Error& error) {
  if (error.reason == drive::kReasonIndexDamaged) {
    return error.with_context(
        "the accounts and users cannot be read (`strata drive salvage` copies what can be read of "
        "a damaged drive)");
  }
  if (error.reason != object::reason::kTooFewDrives) {
    return error.with_context("the accounts and users cannot be read");
  }
  // A drive that waits (docs/reference/drives.md) has not lost anything.
  if (variant_of(error) == store::variant::kDriveWaits) {
    return error.with_context(
        "the accounts, users and policies are on a drive that cannot be used now; nothing is lost: "
        "end what hinders it, then start again");
  }
  return error.with_context(
      "the accounts, users and policies are on a drive that is not there: bring it back, or, if it "
      "is gone for good and they with it, start with `--accept-loss ID`");
}

store::local::ReplicaSetOptions replica_options(const ServeOptions& options,
                                                const ObjectServer::Deps& deps) {
  store::local::ReplicaSetOptions set_options;
  set_options.replicas = options.replicas;
  set_options.workers.clock = &deps.clock;
  set_options.workers.scrub_period = options.scrub_period.value_or(std::chrono::milliseconds(0));
  set_options.index_cache_bytes = options.index_cache_bytes;
  set_options.index_write_bytes = options.index_write_bytes;
  set_options.memory = &deps.memory;
  set_options.replicas_asked = options.replicas_given;
  set_options.accept_loss = options.accept_loss;
  set_options.accounts_placement = iam::kPlacement;
  set_options.ledger = deps.ledger;
  if (options.temporary) set_options.reserve_file_bytes_max = 0;
  if (!options.temporary) set_options.receipt_period = store::local::kReceiptPeriod;
  set_options.durability =
      options.relaxed ? drive::Durability::kRelaxed : drive::Durability::kStrict;
  for (const std::string& path : options.drives) {
    if (options.drives_given && path.find(',') != std::string::npos) {
      log::warning(
          "drive.comma",
          {{"path", path}, {"note", "this folder exists, so it is one drive and not a list"}});
    }
    set_options.drives.push_back({&deps.files, path});
  }
  set_options.drive_left = [&list = deps.drive_list](const std::string& path) {
    const Status forgotten = list.forget(path);
    if (forgotten.ok()) return;
    log::warning("drive.forget", {{"path", path}, {"error", forgotten.error().to_string()}});
  };
  return set_options;
}

s3::Config s3_config(const ServeOptions& options, const Credentials& credentials) {
  const LikeTraits traits = traits_of(options.like);
  s3::Config config;
  config.new_buckets = options.new_buckets_open ? s3::NewBuckets::kOpen : s3::NewBuckets::kClosed;
  if (options.s3_checks == "lenient") config.checks = s3::Checks::kLenient;
  if (options.s3_checks == "strict") config.checks = s3::Checks::kStrict;
  config.list_usable_buckets = options.list_usable_buckets;
  config.like_minio = options.like == Like::kMinio;
  config.omit_legacy_elements = traits.omit_legacy_elements;
  config.exact_responses = traits.exact_responses;
  config.any_principal = traits.any_principal;
  config.block_customer_keys = traits.block_customer_keys;
  config.any_region = options.any_region;
  config.domains = options.domains;
  config.signature_version2 = options.sigv2 == SignatureV2::kOn;
  config.version2_in_urls = options.sigv2 == SignatureV2::kUrls;
  config.cors_origins = web_origins(options, credentials);
  if (any_key_is_owner(options, credentials)) config.open_key = credentials.user;
  config.lifecycle_day = options.lifecycle_day;
  return config;
}

object::ArchiveRules archive_rules(const ServeOptions& options, const ObjectServer::Deps& deps) {
  const LikeTraits traits = traits_of(options.like);
  return {.need_restore = [all = traits.need_restore, slow = deps.has_profile](
                              std::string_view bucket) { return all || slow(bucket); },
          .at_once = traits.restore_at_once && options.object_profiles.empty()};
}

bool outlasts_reset(const object::rows::RowName& name) {
  using Kind = object::rows::RowName::Kind;
  if (name.kind == Kind::kMetadataRecord) {
    return name.bucket == kTestingMark || name.bucket == object::kHasKeysRecord;
  }
  // Keep a running collector's claim, which must go on blocking new snapshots.
  return name.bucket == kSnapshotBucket &&
         (name.kind == Kind::kBucket || name.key.starts_with(repository::kCollectClaims));
}

}  // namespace

ObjectServer::ObjectServer(const io::Clock& real) : suite_clock_(real), clock_(suite_clock_) {}

ObjectServer::~ObjectServer() = default;

Status ObjectServer::open_store(const ServeOptions& options, const Deps& deps) {
  if (options.store_pool.empty()) {
    TRY_ASSIGN(replicas_, store::local::ReplicaSet::open(replica_options(options, deps), deps.pool,
                                                         deps.random));
    if (options.testing) tracking_ = std::make_unique<states::TrackingStore>(*replicas_);
    temporary_ = options.temporary;
  } else {
    ceph_store::ClusterStoreOptions store_options{
        options.store_pool,
        options.data_pool,
        options.rbd_pool,
        &deps.memory,
        object::rows::placement(kSnapshotBucket, {}),
        object::rows::placement(kSnapshotBucket, exports::kInstancesName)};
    TRY_ASSIGN(cluster_,
               ceph_store::ClusterStore::open(std::move(store_options), deps.pool, deps.clock));
  }
  TRY(clock_.open(deps.files, io::join_path(options.data, "clock"),
                  replicas_ ? replicas_->id() : "ceph", options.testing));
  TRY(deps.loops.run(migration::mark_in_use(store())));
  std::unique_ptr<encryption::KeyStorage> file;
  if (!cluster_ || options.kms_key_file_given) {
    file = std::make_unique<encryption::KeyFile>(deps.files, options.kms_key_file);
  }
  TRY_ASSIGN(store_keys_, object::StoreKeys::open(store(), std::move(file), deps.loops, deps.clock,
                                                  deps.random));
  return {};
}

void ObjectServer::open_deliveries(RandomSource& random) {
  s3::add_replication_target(*events_, s3_->service());
  access_log_ = std::make_unique<s3::AccessLog>(s3_->service(), random, advance_->run);
  s3_->set_access_log(*access_log_);
  inventories_ = std::make_unique<s3::InventoryWorker>(s3_->service(), random, advance_->run);
  file_expiry_ = std::make_unique<azure::ExpiryWorker>(*objects_, clock_, advance_->run);
  file_expiry_in_advance_ = std::make_unique<azure::ExpiryWorker>(*objects_, clock_, advance_->run);
  advance_->others = {file_expiry_in_advance_.get(), access_log_.get(), inventories_.get()};
}

Status ObjectServer::open_states(const ServeOptions& options, const Deps& deps) {
  const auto discard_reports = [this, &loops = deps.loops]() -> Status {
    TRY(loops.run(access_log_->discard()));
    return loops.run(inventories_->discard());
  };
  states::CatalogDeps catalog{.store = *tracking_,
                              .objects = *objects_,
                              .directory = *directory_,
                              .keys = keys(),
                              .files = deps.files,
                              .clock = deps.clock,
                              .loops = deps.loops,
                              .pool = deps.pool,
                              .folder = io::join_path(options.data, "states"),
                              .key_file = options.kms_key_file_given ? "" : options.kms_key_file,
                              .scope = {outlasts_reset, group_of()},
                              .flush = [this] { return flush(); },
                              .before_restore = discard_reports};
  TRY_ASSIGN(states_, states::open_states(std::move(catalog)));
  return {};
}

Status ObjectServer::open_layers(const ServeOptions& options, const Credentials& credentials,
                                 const Deps& deps) {
  TRY(open_store(options, deps));
  objects_ = std::make_unique<object::ObjectStore>(store(), clock_, deps.random, &keys());
  objects_->set_archive_rules(archive_rules(options, deps));
  iam::OwnerKey owner{options.account, credentials.user, credentials.password};
  for (const KeyPair& pair : credentials.others) {
    owner.others.emplace_back(pair.user, pair.password);
  }
  directory_ = std::make_unique<iam::Directory>(store(), std::move(owner), &clock_);
  if (tracking_) TRY(open_states(options, deps));
  const Status loaded = deps.loops.run(directory_->load());
  if (!loaded.ok()) return without_accounts(loaded.error());
  // A failure must not keep a full store from starting. Sessions of former keys are refused anyway.
  if (const Status followed = deps.loops.run(iam::follow_owner_keys(*directory_)); !followed.ok()) {
    log::warning("directory.sessions_not_updated", {{"error", followed.error().to_string()}});
  }
  TRY(store_keys_->make_first_keys(*objects_));
  TRY(deps.loops.run(hide_snapshots(*objects_, options.region, options.account)));
  const LikeTraits traits = traits_of(options.like);
  query_api_ = std::make_unique<iam::QueryApi>(*directory_, clock_, deps.random, traits.any_role,
                                               options.s3_checks == "strict");
  const auto run_on_loop = [&loops = deps.loops](async::Task<Result<worker::Step>> task) {
    return loops.run(std::move(task));
  };
  if (options.multipart_expiry) {
    expiry_ = std::make_unique<object::UploadExpiry>(*objects_, clock_, *options.multipart_expiry,
                                                     run_on_loop);
  }
  lifecycle_ = std::make_unique<lifecycle::LifecycleWorker>(*objects_, clock_,
                                                            options.lifecycle_day, run_on_loop);
  advance_.emplace(lifecycle::AdvanceDeps{*objects_, clock_, options.lifecycle_day,
                                          options.multipart_expiry, run_on_loop});
  const s3::Config config = s3_config(options, credentials);
  TRY(deps.loops.run(ensure_buckets(*objects_, options)));
  const api::Service& served = service_.emplace(
      api::Service{*objects_, *directory_, clock_, options.region, &keys(), &deps.memory});
  events_ = std::make_unique<events::Hub>(objects_->outbox());
  if (cluster_) TRY(events_->feed.join(cluster_->peer_queries()));
  service_->events = events_.get();
  service_->versions_imply_current = traits.versions_imply_current;
  service_->allows_cors_credentials = config.checks != s3::Checks::kStrict;
  service_->key_options = {.encrypt_always = traits.encrypt_always,
                           .make_any_key = traits.any_kms_key,
                           .default_key_by_id = config.exact_responses};
  s3_ = std::make_unique<s3::S3Protocol>(served, *query_api_, config, deps.random);
  open_deliveries(deps.random);
  website_ = std::make_unique<website::WebsiteProtocol>(served, options.domains, deps.random);
  peers_ = ceph_store::make_peers(store().coordinator(), deps.loops);
  if (store::Coordinator* const others = store().coordinator()) {
    for (worker::Worker* const worker :
         {static_cast<worker::Worker*>(expiry_.get()),
          static_cast<worker::Worker*>(lifecycle_.get()),
          static_cast<worker::Worker*>(inventories_.get()), file_expiry_.get()}) {
      if (worker == nullptr) continue;
      leased_.push_back(std::make_unique<ceph_store::LeasedWorker>(*worker, *others, deps.loops));
    }
  }
  return {};
}

Result<std::unique_ptr<ObjectServer>> ObjectServer::open(const ServeOptions& options,
                                                         const Credentials& credentials,
                                                         Deps deps) {
  if (!access::fits_in_scope(credentials.user)) {
    return Error(Code::kInvalidArgument,
                 "the owner's access key is not plain ASCII without '/', '=' and ',': choose "
                 "another");
  }
  std::unique_ptr<ObjectServer> self(new ObjectServer(deps.clock));
  Status opened = self->open_layers(options, credentials, deps);
  // Retry after damage: the drive is marked now, and opening it again repairs what it can.
  if (!opened.ok() && self->replicas_ && self->replicas_->status().corrupt_found > 0) {
    self = std::unique_ptr<ObjectServer>(new ObjectServer(deps.clock));
    opened = self->open_layers(options, credentials, deps);
  }
  TRY(opened);
  return self;
}

Status ObjectServer::wipe(async::LoopThreads& loops, bool with_keys) {
  const object::WipeRequest request{outlasts_reset, group_of()};
  TRY(loops.run(access_log_->discard()));
  TRY(loops.run(objects().wipe(request)));
  TRY(loops.run(inventories_->discard()));
  TRY(loops.run(directory().wipe()));
  TRY(flush());
  return with_keys ? keys().remove_later_keys() : Status();
}

Status ObjectServer::flush() {
  return temporary_ ? Status() : replicas_->flush();
}

Result<states::SavedStates*> ObjectServer::states() {
  if (states_) return states_.get();
  return Error(Code::kUnsupported, cluster_ ? "a server on Ceph has no saved states"
                                            : "saved states need a server with --testing");
}

Status ObjectServer::make_buckets(const ServeOptions& options, async::LoopThreads& loops) {
  return loops.run(ensure_buckets(objects(), options));
}

store::Store& ObjectServer::store() noexcept {
  if (tracking_) return *tracking_;
  return replicas_ ? static_cast<store::Store&>(*replicas_) : *cluster_;
}

bool ObjectServer::commits_in_flight() const noexcept {
  if (tracking_) return tracking_->commits_in_flight();
  return replicas_ ? replicas_->commits_in_flight() : cluster_->commits_in_flight();
}

std::vector<worker::Job> ObjectServer::workers() {
  if (cluster_) {
    std::vector<worker::Job> jobs = cluster_->workers();
    for (const std::unique_ptr<ceph_store::LeasedWorker>& worker : leased_) {
      jobs.push_back({worker.get(), 0});
    }
    jobs.push_back({access_log_.get(), 0});  // each server has lines of its own
    return jobs;
  }
  std::vector<worker::Job> jobs = replicas_->workers();
  if (expiry_) jobs.push_back({expiry_.get(), 0});
  jobs.push_back({lifecycle_.get(), 0});
  jobs.push_back({file_expiry_.get(), 0});
  jobs.push_back({inventories_.get(), 0});
  jobs.push_back({access_log_.get(), 0});
  return jobs;
}

std::function<async::Task<Status>()> ObjectServer::admission() const {
  if (!cluster_) return {};
  return [&store = *cluster_] { return store.admit(); };
}

store::StoreStatus ObjectServer::status() const {
  return replicas_ ? replicas_->status() : cluster_->status();
}

events::GroupOf ObjectServer::group_of() const {
  if (!replicas_) return {};
  return std::bind_front(&store::local::ReplicaSet::group_of, replicas_.get());
}

}  // namespace strata::app
