// ObjectServer: owns the drives or the Ceph store, the object store on top, and the S3 API.
#pragma once

#include <memory>
#include <vector>

#include "common/base/memory_account.h"
#include "common/base/metrics/metrics.h"
#include "common/base/random.h"
#include "common/gateway/protocol.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/loop_threads.h"
#include "common/runtime/io/clock.h"
#include "common/runtime/io/file_system.h"
#include "common/runtime/io/settable_clock.h"
#include "common/runtime/io/space_ledger.h"
#include "common/runtime/worker/peers.h"
#include "common/runtime/worker/worker.h"
#include "objstore/api/s3/s3_protocol.h"
#include "objstore/api/shared/service.h"
#include "objstore/api/website/website_protocol.h"
#include "objstore/object/object_store.h"
#include "objstore/object/store_keys.h"
#include "objstore/object/upload_expiry.h"
#include "objstore/services/events/hub.h"
#include "objstore/services/events/pending_events.h"
#include "objstore/services/iam/directory.h"
#include "objstore/services/iam/query_api.h"
#include "objstore/services/lifecycle/clock_advance.h"
#include "objstore/services/lifecycle/lifecycle_worker.h"
#include "objstore/services/states/saved_states.h"
#include "objstore/store/ceph/cluster_store.h"
#include "objstore/store/ceph/leased_worker.h"
#include "objstore/store/local/members/replica_set.h"
#include "strata/base/drive_list.h"
#include "strata/options/credentials.h"
#include "strata/options/options.h"

namespace strata::s3 {
class InventoryWorker;
}  // namespace strata::s3

namespace strata::states {
class TrackingStore;
}  // namespace strata::states

namespace strata::app {

// The name of TestingMark's record in the store, and of its file in the data folder.
inline constexpr const char* kTestingMark = "testing";

// Thread rule: opened and destroyed by one thread while the loops run.
class ObjectServer {
 public:
  // The referenced services outlive this.
  struct Deps {
    io::FileSystem& files;
    const io::Clock& clock;
    RandomSource& random;
    async::BlockingPool& pool;
    async::LoopThreads& loops;
    metrics::Registry& registry;
    DriveList& drive_list;  // without drives where a cluster has the objects
    std::shared_ptr<io::SpaceLedger> ledger;
    MemoryAccount& memory;
    // Whether the bucket is under an object profile now. Quick, and from any thread.
    std::function<bool(std::string_view bucket)> has_profile;
  };

  // Opens (and recovers) the drives, and makes the buckets of the options that are missing.
  [[nodiscard]] static Result<std::unique_ptr<ObjectServer>> open(const ServeOptions& options,
                                                                  const Credentials& credentials,
                                                                  Deps deps);
  // The S3 server must be stopped first.
  ~ObjectServer();
  ObjectServer(const ObjectServer&) = delete;
  ObjectServer& operator=(const ObjectServer&) = delete;

  // For a reset, on drives: one step removes all client data (with_keys: the master keys too), the
  // other recreates the configured buckets.
  [[nodiscard]] Status wipe(async::LoopThreads& loops, bool with_keys);
  [[nodiscard]] Status make_buckets(const ServeOptions& options, async::LoopThreads& loops);
  // On drives: makes the commits so far durable, unless the server is temporary.
  [[nodiscard]] Status flush();
  // kUnsupported on a cluster, and without --testing.
  [[nodiscard]] Result<states::SavedStates*> states();

  // The services that all object APIs use.
  [[nodiscard]] const api::Service& service() const noexcept { return *service_; }
  [[nodiscard]] s3::S3Protocol& s3() noexcept { return *s3_; }
  [[nodiscard]] s3::AccessLog& access_log() noexcept { return *access_log_; }
  // Buckets as websites.
  [[nodiscard]] gateway::Protocol& website() noexcept { return *website_; }
  // Null: a cluster has the objects.
  [[nodiscard]] store::local::ReplicaSet* drives() noexcept { return replicas_.get(); }
  [[nodiscard]] events::GroupOf group_of() const;  // empty on a cluster
  [[nodiscard]] store::Store& store() noexcept;
  [[nodiscard]] worker::Peers& peers() noexcept { return *peers_; }
  [[nodiscard]] bool commits_in_flight() const noexcept;
  [[nodiscard]] object::ObjectStore& objects() noexcept { return *objects_; }
  [[nodiscard]] events::Hub& events() noexcept { return *events_; }
  // The master keys of encrypted objects.
  [[nodiscard]] encryption::KeyRing& keys() noexcept { return store_keys_->ring(); }
  [[nodiscard]] object::StoreKeys& store_keys() noexcept { return *store_keys_; }
  [[nodiscard]] store::StoreStatus status() const;
  [[nodiscard]] std::function<async::Task<Status>()> admission() const;  // a gateway::Admit
  // The background jobs; valid while this lives.
  [[nodiscard]] std::vector<worker::Job> workers();
  // The clock for objects and accounts; Deps::clock is the real one.
  [[nodiscard]] io::MovableClock& clock() noexcept { return clock_; }
  // What clock() takes for the real time.
  [[nodiscard]] io::SettableClock& suite_clock() noexcept { return suite_clock_; }
  [[nodiscard]] const lifecycle::AdvanceDeps& advance_deps() const noexcept { return *advance_; }
  // Accounts, users and their keys.
  [[nodiscard]] iam::Directory& directory() noexcept { return *directory_; }

 private:
  explicit ObjectServer(const io::Clock& real);
  [[nodiscard]] Status open_layers(const ServeOptions& options, const Credentials& credentials,
                                   const Deps& deps);
  [[nodiscard]] Status open_store(const ServeOptions& options, const Deps& deps);
  void open_deliveries(RandomSource& random);
  [[nodiscard]] Status open_states(const ServeOptions& options, const Deps& deps);

  // In construction order; destroyed in reverse.
  io::SettableClock suite_clock_;
  io::MovableClock clock_;
  bool temporary_ = false;
  std::unique_ptr<store::local::ReplicaSet> replicas_;  // either this,
  std::unique_ptr<ceph_store::ClusterStore> cluster_;   // or this
  std::unique_ptr<states::TrackingStore> tracking_;     // over replicas_, with --testing
  std::unique_ptr<worker::Peers> peers_;
  std::unique_ptr<iam::Directory> directory_;
  std::unique_ptr<iam::QueryApi> query_api_;
  std::unique_ptr<object::StoreKeys> store_keys_;
  std::unique_ptr<object::ObjectStore> objects_;
  std::unique_ptr<states::SavedStates> states_;  // null without tracking_
  std::unique_ptr<events::Hub> events_;
  std::unique_ptr<object::UploadExpiry> expiry_;  // null: uploads stay
  std::unique_ptr<lifecycle::LifecycleWorker> lifecycle_;
  std::optional<lifecycle::AdvanceDeps> advance_;
  std::optional<api::Service> service_;
  std::unique_ptr<s3::S3Protocol> s3_;
  std::unique_ptr<s3::AccessLog> access_log_;
  std::unique_ptr<s3::InventoryWorker> inventories_;
  std::unique_ptr<worker::Worker> file_expiry_;
  std::unique_ptr<worker::Worker> file_expiry_in_advance_;  // never in the middle of a timed pass
  std::unique_ptr<website::WebsiteProtocol> website_;
  std::vector<std::unique_ptr<ceph_store::LeasedWorker>> leased_;
};

}  // namespace strata::app
