// The cache of records never answers with anything but the last value, and stays within its memory.
#include "objstore/store/local/drive/record_cache.h"

#include <gtest/gtest.h>

#include <atomic>
#include <map>
#include <thread>

#include "common/base/random.h"
#include "objstore/store/local/drive/index.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/seeds.h"

namespace strata::drive {
namespace {

TEST(RecordCache, gives_the_last_value_or_none_while_its_ring_goes_round) {
  const uint64_t seed = tests::test_seed();
  SCOPED_TRACE("STRATA_TEST_SEED=" + std::to_string(seed));
  SeededRandom random(seed);
  RecordCache cache(512 * kKiB);
  std::map<std::pair<uint64_t, std::string>, std::string> truth;
  size_t hits = 0;
  size_t forgotten = 0;
  for (int i = 0; i < 60'000; ++i) {
    const std::pair name(random.below(2), std::to_string(random.below(1'000)));
    const RecordCache::Key key(name.first, name.second);
    std::string value;
    if (random.below(3) == 0) {
      value =
          std::to_string(i) + std::string(random.below(random.below(9) == 0 ? 3'000 : 300), 'v');
      cache.changed(key, truth[name] = value);
    } else if (random.below(10) == 0) {
      truth.erase(name);
      cache.changed(key, std::nullopt);
    } else if (!cache.find(key, value)) {
      ASSERT_EQ(value, truth.at(name));
      ++hits;
    } else {
      forgotten += truth.count(name);
    }
  }
  EXPECT_GT(hits, 10'000u);
  EXPECT_GT(forgotten, 1'000u);
}

TEST(RecordCache, does_not_keep_what_was_read_before_a_change) {
  RecordCache cache(kMiB);
  const RecordCache::Key key(0, "key");
  std::string value;
  const RecordCache::Miss early = cache.find(key, value).value();
  cache.changed(key, std::nullopt);
  cache.fill(key, "old", early);
  const RecordCache::Miss late = cache.find(key, value).value();
  cache.fill(key, "new", late);
  ASSERT_FALSE(cache.find(key, value));
  EXPECT_EQ(value, "new");
}

TEST(RecordCache, an_index_answers_with_no_row_or_value_older_than_its_last_write) {
  io::MemoryFileSystem disk;
  IndexCache cache(kMiB);
  const auto index = Index::open(disk, "/index", cache, [](const Error&) {}).value();
  constexpr int kWrites = 3'000;
  std::atomic<int> written{0};
  std::thread reader([&] {
    for (int least = 0; least < kWrites; least = written) {
      for (const Table table : {Table::kRows, Table::kData}) {
        const Index::Found found = index->get(table, "k", Tier::kMemory).value();
        if (least == 0 || found.state == Index::Found::State::kWouldBlock) continue;
        ASSERT_GE(std::stoi(found.value), least);
      }
    }
  });
  for (int i = 1; i <= kWrites; ++i) {
    const std::string value = std::to_string(i);
    Batch batch = index->batch();
    batch.put(Table::kRows, "k", value);
    batch.lend_value("k", as_bytes(value), {}, i % 3 == 0);
    EXPECT_TRUE(index->write(batch, false).ok());
    EXPECT_EQ(index->get(Table::kData, "k", Tier::kDisk).value().value, value);
    written = i;
  }
  reader.join();
}

}  // namespace
}  // namespace strata::drive
