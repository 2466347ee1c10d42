// The contract of RecordStore, for each of its implementations.
#include <gtest/gtest.h>

#include "common/runtime/async/loop_threads.h"
#include "common/runtime/async/when_all.h"
#include "common/runtime/records/table.h"
#include "objstore/store/row_records.h"
#include "tests/support/memory_store.h"

namespace strata::records {
namespace {

enum class Kept : uint8_t { kInMemory, kInRows, kInSharedRows, kInOwnPlacements };

struct Counter {
  uint64_t count = 0;
  JSON_FIELDS(Counter, required(count))
};

Status count_up(std::optional<Counter>& counter) {
  counter = Counter{counter.value_or(Counter()).count + 1};
  return {};
}

class RecordStores : public ::testing::TestWithParam<Kept> {
 protected:
  static std::unique_ptr<RecordStore> open(store::Store& on) {
    if (GetParam() == Kept::kInMemory) return make_memory_records();
    const bool own = GetParam() == Kept::kInOwnPlacements;
    return store::make_row_records(on, {"r", own, "place:", own, own});
  }
  Status swap(const char* name, Value before, Value after) {
    return loops->run(here.untyped().swap(name, std::move(before), std::move(after)));
  }
  Value get(const char* name) { return loops->run(there.untyped().get(name)).value(); }
  std::string names(const char* prefix, const char* after, size_t count) {
    const auto listed = loops->run(there.untyped().list(prefix, after, count));
    std::string out;
    for (const Record& one : listed.value()) out += one.name + " ";
    return out;
  }

  const std::unique_ptr<async::LoopThreads> loops = async::LoopThreads::start(1).value();
  strata::testing::MemoryStore rows;
  const std::unique_ptr<strata::testing::MemoryStore> peer =
      GetParam() >= Kept::kInSharedRows ? std::make_unique<strata::testing::MemoryStore>(&rows)
                                        : nullptr;
  Table<Counter> here{open(rows)};
  Table<Counter> of_peer{open(peer ? *peer : rows)};
  Table<Counter>& there = peer ? of_peer : here;
};
INSTANTIATE_TEST_SUITE_P(All, RecordStores,
                         ::testing::Values(Kept::kInMemory, Kept::kInRows, Kept::kInSharedRows,
                                           Kept::kInOwnPlacements));

TEST_P(RecordStores, a_swap_needs_the_current_value) {
  EXPECT_TRUE(was_raced(swap("a", "", "1")));
  EXPECT_TRUE(swap("a", std::nullopt, "").ok());
  EXPECT_TRUE(was_raced(swap("a", std::nullopt, "1")));
  EXPECT_TRUE(swap("a", "", "2").ok());
  EXPECT_TRUE(was_raced(swap("a", "1", std::nullopt)));
  EXPECT_EQ(get("a"), "2");
  EXPECT_TRUE(swap("a", "2", std::nullopt).ok());
  EXPECT_EQ(get("a"), std::nullopt);
}

TEST_P(RecordStores, lists_go_by_prefix_in_pages) {
  for (const char* name : {"c", "b2", "b", "b1", "a"}) ASSERT_TRUE(swap(name, {}, "").ok());
  EXPECT_EQ(names("", "", 9), "a b b1 b2 c ");
  EXPECT_EQ(names("b", "", 2), "b b1 ");
  EXPECT_EQ(names("b", "b", 9), "b1 b2 ");
  EXPECT_EQ(names("b", "c", 9), "");
}

TEST_P(RecordStores, no_concurrent_update_is_lost) {
  rows.give_way = true;
  std::vector<async::Task<Status>> at_once;
  while (at_once.size() < 10) {
    at_once.push_back(here.update("a", count_up));
    at_once.push_back(there.update("a", count_up));
  }
  for (const Status& one : loops->run(async::when_all(std::move(at_once)))) EXPECT_TRUE(one.ok());
  EXPECT_EQ(get("a"), R"({"count":10})");
  EXPECT_EQ(loops->run(there.list("", "", 9))->at(0).count, 10U);
}

TEST_P(RecordStores, a_failed_edit_or_a_damaged_record_changes_nothing) {
  const auto fail = [](std::optional<Counter>& counter) -> Status {
    counter = Counter();
    return Error(Code::kConflict, "no");
  };
  EXPECT_EQ(loops->run(here.update("a", fail)).error().code, Code::kConflict);
  ASSERT_TRUE(swap("a", std::nullopt, "{}").ok());
  EXPECT_EQ(loops->run(here.find("a")).error().code, Code::kCorrupt);
  EXPECT_EQ(loops->run(here.update("a", count_up)).error().code, Code::kCorrupt);
  EXPECT_EQ(get("a"), "{}");
}

}  // namespace
}  // namespace strata::records
