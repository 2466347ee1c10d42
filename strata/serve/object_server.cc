// Opens the store and the layers above it, and creates the configured buckets.
#include "strata/serve/object_server.h"

#include <fmt/format.h>

#include "blockdev/export/registry/instance_list.h"
#include "blockdev/volume/snapshot/repository/claims.h"
#include "common/base/log.h"
#include "objstore/api/s3/s3_protocol.h"
#include "objstore/api/website/website_protocol.h"
#include "objstore/object/encryption/key_ring.h"
#include "objstore/object/object_store.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/store_keys.h"
#include "objstore/object/upload_expiry.h"
#include "objstore/object/wipe.h"
#include "objstore/services/events/hub.h"
#include "objstore/services/iam/directory.h"
#include "objstore/services/iam/query_api.h"
#include "objstore/services/lifecycle/lifecycle_worker.h"
#include "objstore/services/migration/move_markers.h"
#include "objstore/store/ceph/cluster_peers.h"
#include "objstore/store/ceph/cluster_store.h"
#include "objstore/store/ceph/leased_worker.h"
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
    co_return made.error().with_context(fmt::format("cannot make bucket {}", name));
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
  // A drive that waits (docs/guides/drives.md) has not lost anything.
  if (error.message.find(": waiting: ") != std::string::npos) {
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
  set_options.ledger = deps.ledger;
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
  s3::Config config;
  config.new_buckets = options.new_buckets_open ? s3::NewBuckets::kOpen : s3::NewBuckets::kClosed;
  if (options.s3_checks == "lenient") config.checks = s3::Checks::kLenient;
  if (options.s3_checks == "strict") config.checks = s3::Checks::kStrict;
  config.list_usable_buckets = options.list_usable_buckets;
  config.omit_legacy_elements = options.like == Like::kAws || options.like == Like::kLocalStack;
  config.any_principal = options.like == Like::kLocalStack;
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
  const bool localstack = options.like == Like::kLocalStack;
  const bool all = localstack || options.like == Like::kAws;
  // LocalStack restores at once, and its users' tests cannot wait without a movable clock.
  return {.need_restore = [all, slow = deps.has_profile](
                              std::string_view bucket) { return all || slow(bucket); },
          .at_once = localstack && options.object_profiles.empty() && !options.testing};
}

}  // namespace

// Members are in construction order, and are destroyed in reverse.
struct ObjectServer::Impl {
  explicit Impl(const io::Clock& real) : clock(real) {}
  io::MovableClock clock;
  std::unique_ptr<store::local::ReplicaSet> replicas;  // either this,
  std::unique_ptr<ceph_store::ClusterStore> cluster;   // or this
  std::unique_ptr<worker::Peers> peers;
  std::unique_ptr<iam::Directory> directory;
  std::unique_ptr<iam::QueryApi> query_api;
  std::unique_ptr<object::StoreKeys> store_keys;
  std::unique_ptr<object::ObjectStore> objects;
  std::unique_ptr<events::Hub> events;
  std::unique_ptr<object::UploadExpiry> expiry;  // null: uploads stay
  std::unique_ptr<lifecycle::LifecycleWorker> lifecycle;
  std::optional<lifecycle::AdvanceDeps> advance;
  std::optional<api::Service> service;
  std::unique_ptr<s3::S3Protocol> s3;
  std::unique_ptr<website::WebsiteProtocol> website;
  std::vector<std::unique_ptr<ceph_store::LeasedWorker>> leased;

  [[nodiscard]] store::Store& store() const {
    return replicas ? static_cast<store::Store&>(*replicas) : *cluster;
  }
  [[nodiscard]] encryption::KeyRing& keys() const { return store_keys->ring(); }
  [[nodiscard]] Status open(const ServeOptions& options, const Credentials& credentials,
                            const Deps& deps);
  [[nodiscard]] Status open_store(const ServeOptions& options, const Deps& deps);
};

Status ObjectServer::Impl::open_store(const ServeOptions& options, const Deps& deps) {
  if (options.store_pool.empty()) {
    TRY_ASSIGN(replicas, store::local::ReplicaSet::open(replica_options(options, deps), deps.pool,
                                                        deps.random));
  } else {
    ceph_store::ClusterStoreOptions store_options{
        options.store_pool,
        options.data_pool,
        options.rbd_pool,
        &deps.memory,
        object::rows::placement(kSnapshotBucket, {}),
        object::rows::placement(kSnapshotBucket, exports::kInstancesName)};
    TRY_ASSIGN(cluster,
               ceph_store::ClusterStore::open(std::move(store_options), deps.pool, deps.clock));
  }
  TRY(clock.open(deps.files, io::join_path(options.data, "clock"),
                 replicas ? replicas->id() : "ceph", options.testing));
  TRY(deps.loops.run(migration::mark_in_use(store())));
  std::unique_ptr<encryption::KeyStorage> file;
  if (!cluster || options.kms_key_file_given) {
    file = std::make_unique<encryption::KeyFile>(deps.files, options.kms_key_file);
  }
  TRY_ASSIGN(store_keys, object::StoreKeys::open(store(), std::move(file), deps.loops, deps.clock,
                                                 deps.random));
  return {};
}

Status ObjectServer::Impl::open(const ServeOptions& options, const Credentials& credentials,
                                const Deps& deps) {
  TRY(open_store(options, deps));
  objects = std::make_unique<object::ObjectStore>(store(), clock, deps.random, &keys());
  objects->set_archive_rules(archive_rules(options, deps));
  iam::OwnerKey owner{options.account, credentials.user, credentials.password};
  for (const KeyPair& pair : credentials.others) {
    owner.others.emplace_back(pair.user, pair.password);
  }
  directory = std::make_unique<iam::Directory>(store(), std::move(owner));
  const Status loaded = deps.loops.run(directory->load());
  if (!loaded.ok()) return without_accounts(loaded.error());
  TRY(store_keys->make_first_keys(*objects));
  TRY(deps.loops.run(hide_snapshots(*objects, options.region, options.account)));
  const bool localstack = options.like == Like::kLocalStack;
  query_api = std::make_unique<iam::QueryApi>(*directory, clock, deps.random,
                                              localstack || options.like == Like::kMinio);
  const auto run_on_loop = [&loops = deps.loops](async::Task<Result<worker::Step>> task) {
    return loops.run(std::move(task));
  };
  if (options.multipart_expiry) {
    expiry = std::make_unique<object::UploadExpiry>(*objects, clock, *options.multipart_expiry,
                                                    run_on_loop);
  }
  lifecycle = std::make_unique<lifecycle::LifecycleWorker>(*objects, clock, options.lifecycle_day,
                                                           run_on_loop);
  advance.emplace(lifecycle::AdvanceDeps{*objects, clock, options.lifecycle_day,
                                         options.multipart_expiry, run_on_loop});
  const s3::Config config = s3_config(options, credentials);
  TRY(deps.loops.run(ensure_buckets(*objects, options)));
  const api::Service& served = service.emplace(
      api::Service{*objects, *directory, clock, options.region, &keys(), &deps.memory});
  events = std::make_unique<events::Hub>(objects->outbox());
  if (cluster) TRY(events->feed.join(cluster->peer_queries()));
  service->events = events.get();
  service->key_options = {.encrypt_always = config.omit_legacy_elements,
                          .make_any_key = localstack};
  s3 = std::make_unique<s3::S3Protocol>(served, *query_api, config, deps.random);
  website = std::make_unique<website::WebsiteProtocol>(served, options.domains, deps.random);
  peers = ceph_store::make_peers(store().coordinator(), deps.loops);
  if (store::Coordinator* const others = store().coordinator()) {
    for (worker::Worker* const worker : {static_cast<worker::Worker*>(expiry.get()),
                                         static_cast<worker::Worker*>(lifecycle.get())}) {
      if (worker == nullptr) continue;
      leased.push_back(std::make_unique<ceph_store::LeasedWorker>(*worker, *others, deps.loops));
    }
  }
  return {};
}

ObjectServer::ObjectServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
ObjectServer::~ObjectServer() = default;

Result<std::unique_ptr<ObjectServer>> ObjectServer::open(const ServeOptions& options,
                                                         const Credentials& credentials,
                                                         Deps deps) {
  if (!access::fits_in_scope(credentials.user)) {
    return Error(Code::kInvalidArgument,
                 "the owner's access key is not plain ASCII without '/', '=' and ',': choose "
                 "another");
  }
  auto impl = std::make_unique<Impl>(deps.clock);
  Status opened = impl->open(options, credentials, deps);
  // Retry after damage: the drive is marked now, and opening it again repairs what it can.
  if (!opened.ok() && impl->replicas && impl->replicas->status().corrupt_found > 0) {
    impl.reset();
    impl = std::make_unique<Impl>(deps.clock);
    opened = impl->open(options, credentials, deps);
  }
  TRY(opened);
  return std::unique_ptr<ObjectServer>(new ObjectServer(std::move(impl)));
}

Status ObjectServer::wipe(async::LoopThreads& loops, bool with_keys) {
  using Name = object::rows::RowName;
  const auto keeps = [](const Name& name) {
    if (name.kind == Name::Kind::kMetadataRecord) {
      return name.bucket == kTestingMark || name.bucket == object::kHasKeysRecord;
    }
    // Keep a running collector's claim, which must go on blocking new snapshots.
    return name.bucket == kSnapshotBucket &&
           (name.kind == Name::Kind::kBucket || name.key.starts_with(repository::kCollectClaims));
  };
  const object::WipeRequest request{keeps,
                                    std::bind_front(&store::local::ReplicaSet::group_of, drives())};
  TRY(loops.run(objects().wipe(request)));
  TRY(loops.run(directory().wipe()));
  return with_keys ? keys().remove_later_keys() : Status();
}

Status ObjectServer::make_buckets(const ServeOptions& options, async::LoopThreads& loops) {
  return loops.run(ensure_buckets(objects(), options));
}

const api::Service& ObjectServer::service() const noexcept {
  return *impl_->service;
}

s3::S3Protocol& ObjectServer::s3() noexcept {
  return *impl_->s3;
}

worker::Peers& ObjectServer::peers() noexcept {
  return *impl_->peers;
}

store::Store& ObjectServer::store() noexcept {
  return impl_->store();
}

bool ObjectServer::commits_in_flight() const noexcept {
  return impl_->replicas ? impl_->replicas->commits_in_flight()
                         : impl_->cluster->commits_in_flight();
}

object::ObjectStore& ObjectServer::objects() noexcept {
  return *impl_->objects;
}

events::Hub& ObjectServer::events() noexcept {
  return *impl_->events;
}

encryption::KeyRing& ObjectServer::keys() noexcept {
  return impl_->keys();
}

object::StoreKeys& ObjectServer::store_keys() noexcept {
  return *impl_->store_keys;
}

gateway::Protocol& ObjectServer::website() noexcept {
  return *impl_->website;
}

std::vector<worker::Job> ObjectServer::workers() {
  if (impl_->cluster) {
    std::vector<worker::Job> jobs = impl_->cluster->workers();
    for (const std::unique_ptr<ceph_store::LeasedWorker>& worker : impl_->leased) {
      jobs.push_back({worker.get(), 0});
    }
    return jobs;
  }
  std::vector<worker::Job> jobs = impl_->replicas->workers();
  if (impl_->expiry) jobs.push_back({impl_->expiry.get(), 0});
  jobs.push_back({impl_->lifecycle.get(), 0});
  return jobs;
}

io::MovableClock& ObjectServer::clock() noexcept {
  return impl_->clock;
}

const lifecycle::AdvanceDeps& ObjectServer::advance_deps() const noexcept {
  return *impl_->advance;
}

iam::Directory& ObjectServer::directory() noexcept {
  return *impl_->directory;
}

store::local::ReplicaSet* ObjectServer::drives() noexcept {
  return impl_->replicas.get();
}

std::function<async::Task<Status>()> ObjectServer::admission() const {
  if (!impl_->cluster) return {};
  return [&store = *impl_->cluster] { return store.admit(); };
}

store::StoreStatus ObjectServer::status() const {
  return impl_->store().status();
}

}  // namespace strata::app
