// A ReplicaSet with a loop and a pool around it, for tests that call it step by step.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/base/random.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/event_loop.h"
#include "objstore/store/local/members/replica_set.h"

namespace strata::tests {

// For a test that waits until a drive's time is up. Healthy drives get no more time either, and a
// busy machine with a sanitizer can stop a thread for some tenths of a second.
inline constexpr Duration kShortAnswerMax = std::chrono::seconds(3);

class ReplicaFixture {
 public:
  // One file system a drive; `replicas` copies.
  ReplicaFixture(std::vector<io::FileSystem*> disks, uint32_t replicas, uint64_t seed = 1)
      : disks_(std::move(disks)), replicas_(replicas), random_(seed) {
    loop_ = async::EventLoop::create().value();
  }

  [[nodiscard]] store::local::ReplicaSetOptions options() const {
    store::local::ReplicaSetOptions options;
    for (size_t i = 0; i < disks_.size(); ++i) {
      if (disks_[i] == nullptr) continue;  // this one is away
      options.drives.push_back({disks_[i], folder + "/d" + std::to_string(i)});
    }
    options.replicas = replicas_;
    options.drive_timeout = drive_timeout;
    options.receipt_period = receipt_period;
    options.read_wait_max = read_wait_max;
    options.workers = workers;
    options.accept_loss = accept_loss;
    options.durability = durability;
    options.ledger = ledger;
    options.reserve_file_bytes_max = reserve_file_bytes;
    options.small_blob_bytes_max = small_blob_bytes_max;
    options.memory = memory;
    return options;
  }
  [[nodiscard]] Status start() {
    TRY_ASSIGN(store_, store::local::ReplicaSet::open(options(), pool_, random_));
    return {};
  }
  void stop() { store_.reset(); }
  // Steps of the resync until it has nothing to do; an error of a step ends it.
  [[nodiscard]] Status resync() {
    for (int steps = 0; steps < 100'000; ++steps) {
      TRY_ASSIGN(const worker::Step step, store().resync().step());
      if (!step.more) return {};
    }
    return Error(Code::kTimeout, "the resync does not come to an end");
  }
  [[nodiscard]] store::local::ReplicaSet& store() { return *store_; }
  [[nodiscard]] std::vector<io::FileSystem*>& disks() { return disks_; }
  [[nodiscard]] async::BlockingPool& pool() { return pool_; }

  template <typename T>
  [[nodiscard]] T run(async::Task<T> task) {
    return async::run_until_complete(*loop_, std::move(task)).value();
  }

  Result<store::Sequence> put(const std::string& key, const std::string& value) {
    store::Mutation mutation;
    mutation.placement = "p/" + key;
    mutation.puts.push_back({key, value});
    return run(store().commit(std::move(mutation)));
  }
  Result<store::Sequence> remove(const std::string& key) {
    store::Mutation mutation;
    mutation.placement = "p/" + key;
    mutation.deletes.push_back(key);
    return run(store().commit(std::move(mutation)));
  }
  Result<std::optional<store::Row>> get(const std::string& key) {
    return run(store().get("p/" + key, key));
  }
  // A row "b/NAME" that owns a blob; the row's value is the blob's id and size.
  Result<store::BlobRef> put_blob(const std::string& key, const std::string& content) {
    return run(put_blob_task(key, content));
  }
  Result<std::string> read_blob(const std::string& key, const store::BlobRef& ref, uint64_t offset,
                                uint64_t length) {
    return run(read_blob_task("p/" + key, ref, offset, length));
  }
  Result<std::string> read_blob(const std::string& key, const store::BlobRef& ref) {
    return read_blob(key, ref, 0, ref.size_bytes);
  }
  Result<store::Sequence> drop_blob(const std::string& key, const store::BlobRef& ref) {
    store::Mutation mutation;
    mutation.placement = "p/" + key;
    mutation.deletes.push_back(key);
    mutation.drops.push_back(ref);
    return run(store().commit(std::move(mutation)));
  }
  Result<std::vector<store::Row>> scan(store::ScanRequest request = {}) {
    return run(store().scan(std::move(request)));
  }

  std::string folder;  // where the drives are
  Duration drive_timeout = drive::kDriveTimeout;
  Duration receipt_period{};
  Duration read_wait_max = store::local::kReadWaitMax;
  store::local::WorkerOptions workers;
  std::vector<std::string> accept_loss;
  drive::Durability durability = drive::Durability::kStrict;
  std::shared_ptr<io::SpaceLedger> ledger;  // null: each start has one of its own
  uint64_t reserve_file_bytes = kMiB;       // of each drive: simulated disks are copied often
  // For the same reason, shorter blobs than in a server get files.
  uint64_t small_blob_bytes_max = drive::kWholeBlobBytesMax;
  MemoryAccount* memory = nullptr;

 private:
  async::Task<Result<store::BlobRef>> put_blob_task(std::string key, std::string content) {
    CO_TRY_ASSIGN(auto writer, co_await store().create_blob("p/" + key, content.size()));
    CO_TRY(co_await writer->append(as_bytes(content)));
    CO_TRY_ASSIGN(const store::BlobRef ref, co_await writer->finish());
    store::Mutation mutation;
    mutation.placement = "p/" + key;
    mutation.puts.push_back({key, ref.id.to_hex()});
    mutation.adopts.push_back(std::move(writer));
    CO_TRY(co_await store().commit(std::move(mutation)));
    co_return ref;
  }
  async::Task<Result<std::string>> read_blob_task(std::string placement, store::BlobRef ref,
                                                  uint64_t offset, uint64_t length) {
    CO_TRY_ASSIGN(auto source, co_await store().read_blob(placement, ref, offset, length));
    std::string out;
    for (;;) {
      const bool told_end = source->ended();
      CO_TRY_ASSIGN(const Bytes piece, co_await source->next());
      if (piece.empty() != told_end) {
        co_return Error(Code::kInternal, "the source does not know its own end");
      }
      if (piece.empty()) co_return out;
      out.append(as_text(piece));
    }
  }

  std::vector<io::FileSystem*> disks_;
  uint32_t replicas_;
  SeededRandom random_;
  std::unique_ptr<async::EventLoop> loop_;
  async::BlockingPool pool_{"test", 4};
  std::unique_ptr<store::local::ReplicaSet> store_;
};

// Bytes that differ from each other at every place, repeatable from the seed.
[[nodiscard]] inline std::string random_text(uint64_t seed, size_t bytes) {
  SeededRandom random(seed);
  std::string text(bytes, '\0');
  random.fill(MutableBytes(reinterpret_cast<std::byte*>(text.data()), text.size()));
  return text;
}

}  // namespace strata::tests
