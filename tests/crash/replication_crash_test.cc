// Power cuts while versions are written, appended to and replicated. After each start, the
// destination comes to hold exactly the source's versions.
#include <gtest/gtest.h>

#include "common/base/log.h"
#include "common/runtime/records/race_retry.h"
#include "objstore/object/bucket_replicas.h"
#include "objstore/object/composed_objects.h"
#include "objstore/object/replication_marks.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/event_fixture.h"
#include "tests/support/object_fixture.h"
#include "tests/support/replica_fixture.h"
#include "tests/support/seeds.h"

namespace strata::events {
namespace {

constexpr std::string_view kGrowingKey = "log";
constexpr std::string_view kReplicateAll =
    "<ReplicationConfiguration><Rule><ID>all</ID><Status>Enabled</Status><Destination>"
    "<Bucket>arn:aws:s3:::copy</Bucket></Destination></Rule></ReplicationConfiguration>";

// The two commits of the server's target, without its permissions.
class CopyingTarget final : public Target {
 public:
  explicit CopyingTarget(object::ObjectStore& objects) : objects_(objects), replicas_(objects) {}

  async::Task<Delivered> deliver(std::span<const Notice> notices) override {
    const auto attempt = [&] { return replicate(notices.front().event.object); };
    Delivered done;
    done.failure = co_await records::retry_on_race(attempt);
    if (done.failure.ok()) done.taken = 1;
    co_return std::move(done);
  }

 private:
  async::Task<Status> replicate(const object::ObjectInfo& changed) {
    const object::VersionName name{"box", changed.key, changed.version_id};
    CO_TRY_ASSIGN(const object::ObjectInfo version, co_await objects_.describe(name));
    const object::ReplicaRequest request{.source = name, .etag = version.etag, .bucket = "copy"};
    object::ReplicaProgress outcome = version.extras.replication->destinations.front();
    outcome.stage = object::ReplicaProgress::Stage::kCompleted;
    CO_TRY(co_await replicas_.write(request));
    CO_TRY(co_await replicas_.record(name, outcome));
    co_return Status();
  }

  object::ObjectStore& objects_;
  object::BucketReplicas replicas_;
};

class ReplicationCrash {
 public:
  explicit ReplicationCrash(uint64_t seed)
      : random_(seed), fixture_(std::vector<io::FileSystem*>(4, &disk_), 3, seed) {}

  void run(int cuts) {
    start();
    configure();
    size_t acknowledged = 1;  // the growing version
    for (int cut = 0; cut < cuts && !::testing::Test::HasFailure(); ++cut) {
      disk_.cut_after(random_.below(300));
      while (append().ok() && change().ok()) ++acknowledged;
      server_.reset();
      fixture_.stop();
      disk_.crash(random_, {.survival = static_cast<io::Survival>(random_.below(3))});
      start();
      ASSERT_TRUE(server_->drains());
      const std::vector<std::string> written = history("box", "COMPLETED");
      EXPECT_GE(written.size(), acknowledged);
      EXPECT_EQ(history("copy", "REPLICA"), written);
      EXPECT_EQ(appended("copy"), appended("box"));
      acknowledged = written.size();
    }
  }

 private:
  void start() {
    CHECK(fixture_.start().ok());
    server_.emplace(fixture_.store(), clock_, targets_);
    const std::shared_ptr<Target> target = std::make_shared<CopyingTarget>(server_->objects);
    server_->hub.targets.add(std::string(object::kReplicationScheme), [target](std::string_view) {
      return Result<std::shared_ptr<Target>>(target);
    });
    server_->deliver(std::bind_front(&store::local::ReplicaSet::group_of, &fixture_.store()));
  }

  void configure() {
    object::ObjectStore& objects = server_->objects;
    for (const char* name : {"box", "copy"}) {
      CHECK(fixture_.run(objects.create_bucket({.name = name})).ok());
      CHECK(fixture_.run(objects.set_versioning(name, object::Versioning::kEnabled)).ok());
    }
    const Status set = fixture_.run(objects.set_bucket_setting(
        "box", object::BucketSetting::kReplication, std::string(kReplicateAll)));
    CHECK(set.ok());
    object::CreateSparseRequest create;
    create.bucket = "box";
    create.key = kGrowingKey;
    object::ComposedObjects composed(objects);
    CHECK(fixture_.run(composed.create_sparse(create)).ok());
  }

  Status append() {
    const std::string text = std::to_string(random_.next_u64());
    async::MemorySource body(as_bytes(text));
    object::ChangeBytesRequest request;
    request.bucket = "box";
    request.key = kGrowingKey;
    object::ComposedObjects composed(server_->objects);
    TRY(fixture_.run(composed.change_bytes(request, &body)));
    return {};
  }

  std::string appended(const std::string& bucket) {
    object::GetRequest request;
    request.bucket = bucket;
    request.key = kGrowingKey;
    const object::OpenObject open = fixture_.run(server_->objects.get(request)).value();
    return fixture_.run(testing::read_all(*open.body)).value();
  }

  Status change() {
    const std::string key = std::to_string(random_.below(4));
    if (random_.below(4) == 0) return fixture_.run(server_->remove(key, ""));
    return fixture_.run(server_->put(key, std::to_string(random_.next_u64())));
  }

  std::vector<std::string> history(const std::string& bucket, std::string_view status) {
    object::ListVersionsRequest request;
    request.bucket = bucket;
    const auto page = fixture_.run(server_->objects.list_versions(request)).value();
    std::vector<std::string> versions;
    for (const object::ListedVersion& version : page.versions) {
      EXPECT_EQ(object::replication_status(version.info.extras), status);
      versions.push_back(version.info.version_id + version.info.etag);
    }
    return versions;
  }

  io::MemoryFileSystem disk_;
  io::SystemClock clock_;
  SeededRandom random_;
  tests::ReplicaFixture fixture_;
  testing::KeepingTargets targets_;
  std::optional<testing::EventServer> server_;
};

TEST(ReplicationCrash, a_power_cut_loses_and_doubles_no_replica) {
  log::start(log::Level::kOff, log::Format::kHuman);
  tests::for_seeds(5, [](uint64_t seed) { ReplicationCrash(seed).run(4); });
  log::start(log::Level::kWarning, log::Format::kHuman);
}

}  // namespace
}  // namespace strata::events
