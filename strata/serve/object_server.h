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
#include "common/runtime/io/space_ledger.h"
#include "common/runtime/worker/peers.h"
#include "common/runtime/worker/worker.h"
#include "objstore/api/shared/service.h"
#include "objstore/services/lifecycle/clock_advance.h"
#include "objstore/store/local/members/replica_set.h"
#include "strata/base/drive_list.h"
#include "strata/options/credentials.h"
#include "strata/options/options.h"

namespace strata::encryption {
class KeyRing;
}  // namespace strata::encryption

namespace strata::object {
class ObjectStore;
class StoreKeys;
}  // namespace strata::object

namespace strata::iam {
class Directory;
}

namespace strata::s3 {
class S3Protocol;
}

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

  // The services that all object APIs use.
  [[nodiscard]] const api::Service& service() const noexcept;
  [[nodiscard]] s3::S3Protocol& s3() noexcept;
  // Buckets as websites.
  [[nodiscard]] gateway::Protocol& website() noexcept;
  // Null: a cluster has the objects.
  [[nodiscard]] store::local::ReplicaSet* drives() noexcept;
  [[nodiscard]] store::Store& store() noexcept;
  [[nodiscard]] worker::Peers& peers() noexcept;
  [[nodiscard]] bool commits_in_flight() const noexcept;
  [[nodiscard]] object::ObjectStore& objects() noexcept;
  [[nodiscard]] events::Hub& events() noexcept;
  // The master keys of encrypted objects.
  [[nodiscard]] encryption::KeyRing& keys() noexcept;
  [[nodiscard]] object::StoreKeys& store_keys() noexcept;
  [[nodiscard]] store::StoreStatus status() const;
  [[nodiscard]] std::function<async::Task<Status>()> admission() const;  // a gateway::Admit
  // The background jobs; valid while this lives.
  [[nodiscard]] std::vector<worker::Job> workers();
  // The clock for objects and accounts; Deps::clock is the real one.
  [[nodiscard]] io::MovableClock& clock() noexcept;
  [[nodiscard]] const lifecycle::AdvanceDeps& advance_deps() const noexcept;
  // Accounts, users and their keys.
  [[nodiscard]] iam::Directory& directory() noexcept;

 private:
  struct Impl;
  explicit ObjectServer(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace strata::app
