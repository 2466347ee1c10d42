// The index alone on a small disk, where a segment ends after some dozen writes: the power is cut
// again and again, also while tables are written out and segments are emptied and removed. What was
// acknowledged is there; the batch under way is there whole or absent.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "common/base/log.h"
#include "objstore/store/local/drive/garbage.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/seeds.h"

namespace strata::drive {
namespace {

constexpr uint64_t kSmallDisk = 128 * kMiB;  // segments of 512 KiB
constexpr int kLives = 12;
constexpr int kKeys = 100;
constexpr size_t kValueBytesMax = 12'000;
constexpr int kBatchesMax = 1'500;
constexpr uint64_t kMutationsMax = 2'000;

// A value is one letter, repeated. The model keeps many states, and so does not spell values out.
struct RepeatedLetter {
  size_t count = 0;
  char letter = 0;
  bool operator==(const RepeatedLetter&) const = default;
  [[nodiscard]] std::string text() const { return std::string().assign(count, letter); }
};
using IndexContent = std::map<std::string, RepeatedLetter>;

struct Batched {
  IndexContent rows;  // count 0: removed
};

class SegmentCrash : public ::testing::Test {
 protected:
  void SetUp() override { log::start(log::Level::kOff, log::Format::kHuman); }
  void TearDown() override { log::start(log::Level::kWarning, log::Format::kHuman); }

  Batched draw() {
    Batched out;
    const uint64_t rows = 1 + random_.below(4);
    for (uint64_t i = 0; i < rows; ++i) {
      const std::string key =
          (random_.below(2) == 0 ? "r" : "d") + std::to_string(random_.below(kKeys));
      const bool removed = random_.below(5) == 0;
      out.rows[key] =
          removed ? RepeatedLetter{} : RepeatedLetter{1 + random_.below(kValueBytesMax), letter()};
    }
    return out;
  }
  char letter() { return static_cast<char>('a' + random_.below(26)); }

  static Status write(Index& index, const Batched& drawn, bool synced) {
    Batch batch = index.batch();
    for (const auto& [key, value] : drawn.rows) {
      const Table table = key.starts_with('r') ? Table::kRows : Table::kData;
      if (value.count == 0) batch.remove(table, key);
      if (value.count != 0) batch.put(table, key, value.text());
    }
    return index.write(batch, synced);
  }
  static void apply(IndexContent& to, const Batched& drawn) {
    for (const auto& [key, value] : drawn.rows) {
      if (value.count == 0) to.erase(key);
      if (value.count != 0) to[key] = value;
    }
  }
  static IndexContent content(const Index& index) {
    IndexContent out;
    for (const Table table : {Table::kRows, Table::kData}) {
      Cursor cursor = index.cursor(table);
      for (cursor.seek(""); cursor.valid(); cursor.next()) {
        const std::string_view text = cursor.value();
        const RepeatedLetter value{text.size(), text.empty() ? '\0' : text[0]};
        EXPECT_TRUE(text == value.text()) << "the value of " << cursor.key() << " is mixed";
        out.emplace(cursor.key(), value);
      }
      EXPECT_TRUE(cursor.status().ok());
    }
    return out;
  }
  void live_and_die(uint64_t synced_of_8);

  uint64_t seed_ = tests::test_seed();
  SeededRandom random_{seed_};
  IndexCache cache_{kMiB};
};

// synced_of_8: of eight batches, so many are flushed.
void SegmentCrash::live_and_die(uint64_t synced_of_8) {
  SCOPED_TRACE("STRATA_TEST_SEED=" + std::to_string(seed_));
  io::MemoryFileSystem disk({.capacity_bytes = kSmallDisk});
  ASSERT_TRUE(io::create_directories(disk, "/index").ok());
  IndexContent acknowledged;
  int cleanings = 0;
  for (int life = 0; life < kLives; ++life) {
    std::vector<IndexContent> possible = {acknowledged};
    {
      auto opened = Index::open(disk, "/index", cache_, [](const Error&) {});
      ASSERT_TRUE(opened.ok()) << "life " << life << ": " << opened.error().to_string();
      Index& index = **opened;
      ASSERT_EQ(content(index), acknowledged) << "life " << life;
      GarbageCollector collector({.index = index,
                                  .capacity_bytes = kSmallDisk,
                                  .usable_bytes = [] { return kSmallDisk; },
                                  .usable = [] { return Status(); },
                                  .as_writer = [](const auto& work) { return work(); }});
      disk.cut_after(random_.below(kMutationsMax));
      for (int i = 0; i < kBatchesMax && disk.powered(); ++i) {
        const Batched drawn = draw();
        const bool synced = random_.below(8) < synced_of_8;
        apply(acknowledged, drawn);
        possible.push_back(acknowledged);
        const Status written = write(index, drawn, synced);
        if (!written.ok()) break;
        // What is flushed takes everything before it along.
        if (synced) possible.erase(possible.begin(), possible.end() - 1);
        if (i % 40 != 0) continue;
        const Result<bool> cleaned = collector.step(Urgency::kShortOfSpace);
        if (cleaned.ok() && *cleaned) ++cleanings;
      }
      disk.cut_after(0);
    }
    disk.crash(random_, {.survival = io::Survival::kRandom,
                         .sector_bytes = random_.below(2) == 0 ? 512u : 4096u});
    auto opened = Index::open(disk, "/index", cache_, [](const Error&) {});
    ASSERT_TRUE(opened.ok()) << "life " << life << ": " << opened.error().to_string();
    const auto found = content(**opened);
    ASSERT_NE(std::ranges::find(possible, found), possible.end()) << "life " << life;
    acknowledged = found;
  }
  EXPECT_GT(cleanings, 0);
  EXPECT_FALSE(disk.info("/index/" + segment_name(1)).ok());
}

TEST_F(SegmentCrash, segments_keep_what_was_acknowledged) {
  live_and_die(7);
}

// A later batch that a crash left must not be there without an earlier one that it took.
TEST_F(SegmentCrash, of_batches_that_were_not_flushed_the_first_ones_are_there) {
  live_and_die(1);
}

}  // namespace
}  // namespace strata::drive
