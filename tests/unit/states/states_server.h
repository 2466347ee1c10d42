// The layers of a server that saved states concern, over drives on one simulated disk.
#pragma once

#include <map>

#include "common/base/digest/checksum.h"
#include "objstore/services/states/state_catalog.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/object_fixture.h"
#include "tests/support/replica_fixture.h"

namespace strata::states {

// By key: the generation, the ETag and a hash of the bytes.
using Contents = std::map<std::string, std::string>;

class StatesServer {
 public:
  explicit StatesServer(size_t drive_count = 1, uint32_t replicas = 1, uint64_t seed = 1)
      : drives(std::vector<io::FileSystem*>(drive_count, &disk), replicas, seed),
        random_(seed),
        replicas_(replicas) {}
  ~StatesServer() { stop(); }

  [[nodiscard]] Status start() {
    TRY(drives.start());
    store = std::make_unique<TrackingStore>(drives.store());
    TRY_ASSIGN(keys, encryption::KeyRing::open(disk, "/keys", clock_, random_));
    objects = std::make_unique<object::ObjectStore>(*store, clock_, random_, keys.get());
    directory = std::make_unique<iam::Directory>(*store, iam::OwnerKey{account, "owner", "secret"});
    TRY(loops->run(directory->load()));
    TRY_ASSIGN(states,
               open_states({*store, *objects, *directory, *keys, disk, clock_, *loops,
                            drives.pool(), "/states", "/keys", scope(),
                            [this] { return drives.store().flush(); }, [] { return Status(); }}));
    return {};
  }
  void stop() {
    states.reset();
    directory.reset();
    objects.reset();
    store.reset();
    drives.stop();
  }

  // Each object is large enough for a file of its own, and differs from all others.
  [[nodiscard]] Status put(const std::string& key) {
    (void)loops->run(objects->create_bucket({.name = "bucket", .region = "us-east-1"}));
    const std::string bytes = std::string(drive::kWholeBlobBytesMax, '.') + std::to_string(++puts_);
    object::PutRequest request;
    request.bucket = "bucket";
    request.key = key;
    async::MemorySource body(as_bytes(bytes));
    TRY(loops->run(objects->put(std::move(request), body)));
    return {};
  }
  [[nodiscard]] Status remove(const std::string& key) {
    object::RemoveRequest request;
    request.bucket = "bucket";
    request.key = key;
    TRY(loops->run(objects->remove(std::move(request))));
    return {};
  }
  [[nodiscard]] Status wipe() { return loops->run(objects->wipe(scope())); }
  // Of the keys "a" to "e".
  [[nodiscard]] Contents contents() { return loops->run(read_contents()).value(); }
  [[nodiscard]] Contents restored(const std::string& name) {
    (void)states->restore(name).value();
    return contents();
  }

  [[nodiscard]] std::string written(const std::string& name) {
    std::string stream;
    const Status done = states->write(name, [&stream](Bytes bytes) {
      stream += as_text(bytes);
      return Status();
    });
    CHECK(done.ok());
    return stream;
  }
  [[nodiscard]] Result<StateInfo> read(const std::string& name, std::string_view stream) {
    return states->read(name, read_from(as_bytes(stream)), [](const auto&) { return Status(); });
  }

  // Rounded up, so that a single copy counts.
  [[nodiscard]] size_t blobs() {
    drives.store().settle();
    size_t files = 0;
    for (size_t i = 0; i < drives.disks().size(); ++i) {
      const std::string top = "/d" + std::to_string(i) + "/blobs";
      const std::vector<std::string> folders = disk.list(top).value();
      for (const std::string& folder : folders)
        files += disk.list(io::join_path(top, folder))->size();
    }
    return (files + replicas_ - 1) / replicas_;
  }

  std::string account = "000000000001";
  io::MemoryFileSystem disk;
  std::unique_ptr<async::LoopThreads> loops = async::LoopThreads::start(1).value();
  tests::ReplicaFixture drives;
  std::unique_ptr<TrackingStore> store;
  std::unique_ptr<encryption::KeyRing> keys;
  std::unique_ptr<object::ObjectStore> objects;
  std::unique_ptr<iam::Directory> directory;
  std::unique_ptr<SavedStates> states;

 private:
  object::WipeRequest scope() {
    return {[](const auto&) { return false; },
            std::bind_front(&store::local::ReplicaSet::group_of, &drives.store())};
  }
  async::Task<Result<Contents>> read_contents() {
    Contents found;
    object::ObjectStore& from = *objects;
    for (char key = 'a'; key <= 'e'; ++key) {
      object::GetRequest request;
      request.bucket = "bucket";
      request.key = key;
      Result<object::OpenObject> open = co_await from.get(request);
      if (!open.ok() && open.error().code == Code::kNotFound) continue;
      if (!open.ok()) co_return open.error();
      CO_TRY_ASSIGN(const std::string bytes, co_await testing::read_all(*open->body));
      found[request.key] = std::to_string(open->info.generation) + " " + open->info.etag + " " +
                           std::to_string(digest::xxh3(as_bytes(bytes)));
    }
    co_return std::move(found);
  }

  testing::StillClock clock_;
  SeededRandom random_;
  uint32_t replicas_;
  uint64_t puts_ = 0;
};

}  // namespace strata::states
