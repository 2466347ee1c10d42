// Two stores on the cluster of CEPH_CONF divide small shards while both write: no row is lost,
// listed twice or out of order, and every body is read. division_test.py starts the cluster.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <atomic>
#include <map>
#include <thread>

#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/loop_thread.h"
#include "common/runtime/io/posix_file_system.h"
#include "objstore/store/ceph/cluster_store.h"
#include "objstore/store/ceph/rados_ops.h"

namespace strata::ceph_store {
namespace {

constexpr int kKeys = 3000;
constexpr int kRounds = 2;  // every key is written so often, and every fifth is deleted
constexpr uint64_t kEntriesMax = 150;

std::string key_of(int number) {
  return fmt::format("k{:05}", number);
}

std::string body_of(int number, int round) {
  return fmt::format("body {} of round {}", number, round);
}

async::Task<Status> write_one(ClusterStore& store, int number, int round) {
  std::string placement = key_of(number);
  store::Mutation mutation;
  mutation.placement = placement;
  CO_TRY_ASSIGN(const std::optional<store::Row> before, co_await store.get(placement, placement));
  if (before) {
    store::BlobRef old;
    old.in_index = true;
    old.size_bytes = 1;
    EXPECT_EQ(before->value.size(), old.id.bytes.size());
    std::ranges::copy(as_bytes(before->value), old.id.bytes.begin());
    mutation.drops.push_back(old);
  }
  mutation.seen.push_back({placement, before});
  if (round == kRounds && number % 5 == 0) {
    mutation.deletes.push_back(placement);
  } else {
    const std::string body = body_of(number, round);
    CO_TRY_ASSIGN(std::shared_ptr<store::BlobWriter> writer,
                  co_await store.create_blob(placement, body.size()));
    CO_TRY(co_await writer->append(as_bytes(body)));
    CO_TRY_ASSIGN(const store::BlobRef blob, co_await writer->finish());
    mutation.puts.push_back({placement, to_string(Bytes(blob.id.bytes))});
    mutation.adopts.push_back(std::move(writer));
  }
  CO_TRY(co_await store.commit(std::move(mutation)));
  co_return Status();
}

async::Task<Status> check_all(ClusterStore& store) {
  std::string from = "k";
  int next = 0;
  while (true) {
    store::ScanRequest request;
    request.from = from;
    request.to = "l";
    request.rows_max = 700;
    CO_TRY_ASSIGN(const std::vector<store::Row> rows, co_await store.scan(std::move(request)));
    if (rows.empty()) break;
    for (const store::Row& row : rows) {
      if (next % 5 == 0) ++next;  // deleted
      EXPECT_EQ(row.key, key_of(next));
      store::BlobRef blob;
      blob.in_index = true;
      blob.size_bytes = body_of(next, kRounds).size();
      std::ranges::copy(as_bytes(row.value), blob.id.bytes.begin());
      CO_TRY_ASSIGN(const std::unique_ptr<async::ByteSource> source,
                    co_await store.read_blob(row.key, blob, 0, blob.size_bytes));
      CO_TRY_ASSIGN(const Bytes bytes, co_await source->next());
      EXPECT_EQ(as_text(bytes), body_of(next, kRounds));
      ++next;
    }
    from = rows.back().key + '\0';
  }
  EXPECT_EQ(next, kKeys);
  co_return Status();
}

TEST(Division, loses_nothing_while_two_write) {
  async::BlockingPool blocking("pool", 8);
  const io::SystemClock clock;
  std::vector<std::unique_ptr<ClusterStore>> stores;
  for (int i = 0; i < 2; ++i) {
    ClusterStoreOptions options;
    options.pool = "strata";
    options.shard_entries_max = kEntriesMax;
    auto store = ClusterStore::open(std::move(options), blocking, clock);
    ASSERT_TRUE(store.ok()) << store.error().message;
    stores.push_back(std::move(*store));
  }
  std::atomic<bool> done{false};
  std::vector<std::thread> threads;
  for (const auto& store : stores) {
    threads.emplace_back([&] {
      while (!done) {
        for (const worker::Job& job : store->workers()) (void)job.worker->step();
      }
    });
  }
  std::vector<std::thread> writers;
  constexpr int kWriters = 6;
  for (int w = 0; w < kWriters; ++w) {
    writers.emplace_back([&, w] {
      const auto loop = async::LoopThread::start("writer").value();
      for (int round = 1; round <= kRounds; ++round) {
        for (int number = w; number < kKeys; number += kWriters) {
          const Status written =
              run_on(loop->loop(), write_one(*stores.at((w + round) % 2), number, round));
          ASSERT_TRUE(written.ok()) << written.error().message;
        }
      }
    });
  }
  for (std::thread& writer : writers) writer.join();
  const auto loop = async::LoopThread::start("reader").value();
  for (const auto& store : stores) {
    const Status checked = run_on(loop->loop(), check_all(*store));
    EXPECT_TRUE(checked.ok()) << checked.error().message;
  }
  done = true;
  for (std::thread& thread : threads) thread.join();
  uint64_t divisions = 0;
  for (const auto& store : stores) {
    for (const worker::Job& job : store->workers()) {
      if (job.worker->name() == "shards") divisions += job.worker->progress().done;
    }
  }
  EXPECT_GT(divisions, 10U);
}

}  // namespace
}  // namespace strata::ceph_store
