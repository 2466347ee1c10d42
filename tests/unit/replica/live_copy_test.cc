// Copies of drives that were made while the store served, and are put back after a kill.
#include <gtest/gtest.h>

#include "objstore/store/local/placement.h"
#include "tests/unit/replica/failing_drives.h"

namespace strata::store::local {
namespace {

// A store that serves, and a copy of its drive 0.
class CopiedDrives : public FailingDrives {
 public:
  CopiedDrives(size_t drives, uint32_t replicas) : FailingDrives(drives, replicas) {
    for (size_t i = 0; i < drives; ++i) all.push_back(i);
    EXPECT_TRUE(starts(all));
    SeededRandom random(1);
    copy_ = copy_of(0, random);
    std::vector<Slot> slots;
    const drive::Identity identity = drive::read_identity(*copy_, "/d0").value();
    slots.reserve(drives);
    for (const auto& member : identity.members) slots.push_back({member.slot, member.weight});
    placement_ = std::make_unique<Placement>(slots, replicas);
  }
  ~CopiedDrives() { fixture.stop(); }

  // A new key that belongs on just these drives.
  std::string key_on(const Numbers& holders) {
    for (int attempt = 0; attempt < 1000; ++attempt) {
      std::string key = std::to_string(++keys_);
      const Numbers targets = placement_->targets(Placement::hash("p/" + key));
      if (std::ranges::is_permutation(targets, holders)) return key;
    }
    ADD_FAILURE() << "no such key";
    return {};
  }
  std::string put_on(const Numbers& holders) {
    std::string key = key_on(holders);
    EXPECT_TRUE(fixture.put(key, "value").ok());
    return key;
  }
  // Of three copies: drive 2 fails, so that the others acknowledge the write alone.
  std::string put_without_the_third() {
    fail_log_writes(2, 0);
    std::string key = put_on({0, 1, 2});
    fixture.store().write_receipt();
    return key;
  }
  void attach_copy(const Numbers& others) {
    attach(others);
    fixture.disks()[0] = copy_.get();
  }
  // The refusal, or nothing.
  std::string start_with_copy(const Numbers& others) {
    attach_copy(others);
    const Status started = fixture.start();
    return started.ok() ? "" : started.error().message;
  }
  bool finds_two_histories(const Numbers& others) {
    return start_with_copy(others).find("two histories") != std::string::npos;
  }
  bool holds(size_t number, const std::string& key) { return values_of(number).contains(key); }

  Numbers all;

 private:
  std::unique_ptr<io::MemoryFileSystem> copy_;
  std::unique_ptr<Placement> placement_;
  int keys_ = 0;
};

TEST(LiveCopy, does_not_overwrite_the_other_holder_however_late_that_returns) {
  CopiedDrives set(3, 3);
  const std::string key = set.put_without_the_third();
  for (size_t start = 0; start < drive::kBranchesMax + 2; ++start) {
    ASSERT_EQ(set.start_with_copy({2}), "");
    ASSERT_FALSE(set.bring_back(1).ok());
  }
  EXPECT_TRUE(set.finds_two_histories({1, 2}));
  EXPECT_FALSE(set.starts({1, 2}));
  EXPECT_TRUE(set.holds(1, key));
}

TEST(LiveCopy, leaves_the_choice_of_a_history_to_the_operator) {
  for (const bool keeps_first : {true, false}) {
    CopiedDrives set(3, 3);
    const std::string first = set.put_without_the_third();
    ASSERT_EQ(set.start_with_copy({2}), "");
    const std::string second = set.put_on(set.all);
    set.accept_loss(keeps_first ? 0 : 1);
    if (keeps_first) {
      EXPECT_TRUE(set.finds_two_histories({1, 2}));
      set.accept_loss(2);
    }
    for (int start = 0; start < 2; ++start) {
      ASSERT_EQ(set.start_with_copy({1, 2}), "");
      EXPECT_EQ(set.serves(first), keeps_first);
      EXPECT_EQ(set.serves(second), !keeps_first);
      set.fixture.accept_loss.clear();
    }
  }
}

TEST(LiveCopy, catches_up_if_a_drive_of_the_start_has_everything) {
  CopiedDrives set(3, 3);
  const std::string key = set.put_on(set.all);
  set.fixture.store().write_receipt();
  ASSERT_EQ(set.start_with_copy({2}), "");
  EXPECT_TRUE(set.bring_back(1).ok());
  EXPECT_TRUE(set.serves(key));
}

TEST(LiveCopy, is_noticed_after_a_stop_without_a_majority) {
  CopiedDrives set(5, 2);
  for (const size_t number : {size_t{2}, size_t{3}, size_t{4}}) {
    set.fail_log_writes(number, 0);
    ASSERT_FALSE(set.fixture.put(set.key_on({0, number}), "value").ok());
  }
  set.put_on({0, 1});
  set.fixture.store().note_stop();
  ASSERT_EQ(set.start_with_copy({2, 3, 4}), "");
  EXPECT_TRUE(set.finds_two_histories({1, 2, 3, 4}));
}

TEST(LiveCopy, is_noticed_although_a_drive_of_other_placements_is_further_ahead) {
  CopiedDrives set(3, 2);
  set.put_on({0, 1});
  set.put_on({1, 2});
  ASSERT_EQ(set.start_with_copy({2}), "");
  EXPECT_TRUE(set.finds_two_histories({1, 2}));
}

TEST(LiveCopy, begins_no_history_if_a_receipt_exposes_it) {
  CopiedDrives set(3, 2);
  const std::string key = set.put_on({0, 1});
  set.fixture.store().write_receipt();
  for (int i = 0; i < 100; ++i) set.put_on({1, 2});
  EXPECT_TRUE(set.start_with_copy({2}).starts_with("/d0 is an older copy"));
  ASSERT_EQ(set.start_with_copy({1, 2}), "");
  EXPECT_TRUE(set.serves(key));
}

TEST(LiveCopy, is_not_accepted_along_with_the_loss_of_another_drive) {
  CopiedDrives set(4, 2);
  set.put_on({0, 1});
  set.fixture.store().write_receipt();
  set.accept_loss(3);
  EXPECT_TRUE(set.start_with_copy({2}).starts_with("/d0 is an older copy"));
  set.accept_loss(1);
  EXPECT_EQ(set.start_with_copy({2}), "");
}

TEST(AcceptedLoss, is_not_recorded_by_a_start_that_lacks_the_accounts) {
  CopiedDrives set(4, 2);
  set.accept_loss(0);
  set.attach({2, 3});
  ReplicaSetOptions options = set.fixture.options();
  options.accounts_placement = "p/" + set.key_on({0, 1});
  SeededRandom random(2);
  EXPECT_FALSE(ReplicaSet::open(options, set.fixture.pool(), random).ok());
  set.fixture.accept_loss.clear();
  ASSERT_TRUE(set.starts(set.all));
  EXPECT_EQ(set.fixture.store().status().drives_in_service(), 4U);
}

TEST(LiveCopy, is_exposed_also_when_no_log_has_the_write_any_more) {
  io::MemoryFileSystem replacement;
  CopiedDrives set(3, 2);
  const std::string key = set.put_on({0, 1});
  set.fixture.store().write_receipt();
  ASSERT_TRUE(set.starts({1, 2}));
  ASSERT_TRUE(set.fixture.store().replace_drive("/d1", {&replacement, "/d3"}).ok());
  ASSERT_TRUE(set.fixture.resync().ok());
  EXPECT_TRUE(set.start_with_copy({2}).starts_with("/d0 is an older copy"));
  set.fixture.disks().push_back(&replacement);
  ASSERT_TRUE(set.fixture.start().ok());
  EXPECT_TRUE(set.serves(key));
}

TEST(LiveCopy, does_not_overwrite_a_holder_that_failed_during_the_start) {
  CopiedDrives set(3, 3);
  const std::string key = set.put_without_the_third();
  set.attach_copy({1, 2});
  const fault::FaultRule rule{.operation = fault::Operation::kRename, .path_contains = "identity"};
  ASSERT_TRUE(set.disk(1).set_plan({.rules = {rule}}).ok());
  ASSERT_TRUE(set.fixture.start().ok());
  EXPECT_TRUE(set.finds_two_histories({1, 2}));
  EXPECT_TRUE(set.holds(1, key));
}

TEST(Branch, a_write_that_failed_keeps_no_drive_out) {
  CopiedDrives set(3, 2);
  set.fail_log_writes(0, 0);
  ASSERT_FALSE(set.fixture.put(set.key_on({0, 1}), "value").ok());
  const std::string key = set.put_on({1, 2});
  ASSERT_TRUE(set.starts({0, 2}));
  ASSERT_TRUE(set.starts(set.all));
  EXPECT_TRUE(set.serves(key));
}

TEST(Branch, an_unfinished_write_keeps_no_drive_out_while_another_is_lost) {
  CopiedDrives set(4, 3);
  set.accept_loss(3);
  ASSERT_TRUE(set.starts({0, 1, 2}));
  set.fail_log_writes(1, 0);
  ASSERT_FALSE(set.fixture.put(set.key_on({0, 1, 3}), "value").ok());
  ASSERT_TRUE(set.starts({1, 2}));
  EXPECT_TRUE(set.starts({0, 1, 2}));
}

TEST(Branch, an_accepted_loss_does_not_take_what_an_absent_drive_has_too) {
  CopiedDrives set(4, 3);
  const std::string key = set.put_without_the_third();
  set.accept_loss(0);
  ASSERT_TRUE(set.starts({2, 3}));
  EXPECT_FALSE(set.starts({1, 2, 3}));
  EXPECT_TRUE(set.holds(1, key));
}

TEST(Branch, a_log_entry_has_no_more_receipts_than_there_can_be_drives) {
  drive::LogRecord entry;
  const auto decoded = [&] { return drive::decode_log({}, 0, drive::encode_log({}, entry)); };
  entry.receipts.assign(drive::kDrivesMax, {drive::Id128{{std::byte{1}}}, 7});
  EXPECT_EQ(decoded().value().receipts, entry.receipts);
  entry.receipts.emplace_back();
  EXPECT_FALSE(decoded().ok());
}

TEST(Branch, a_receipt_is_written_once) {
  CopiedDrives set(3, 3);
  ReplicaSet& store = set.fixture.store();
  const auto sequences_of_a_receipt = [&] {
    const uint64_t before = store.next_stamp().value();
    store.write_receipt();
    store.settle();
    return store.next_stamp().value() - before - 1;
  };
  EXPECT_EQ(sequences_of_a_receipt(), 0U);
  set.put_on(set.all);
  EXPECT_EQ(sequences_of_a_receipt(), 1U);
  EXPECT_EQ(sequences_of_a_receipt(), 0U);
}

}  // namespace
}  // namespace strata::store::local
