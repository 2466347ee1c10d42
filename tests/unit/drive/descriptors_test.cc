// A drive keeps to its share of the file descriptors, and asks for room when there are none.
#include <fcntl.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <thread>

#include "common/base/descriptor_shortage.h"
#include "common/base/unique_fd.h"
#include "common/base/wait_until.h"
#include "common/runtime/io/posix_file_system.h"
#include "objstore/store/local/drive/blob_file.h"
#include "tests/support/temp_folder.h"
#include "tests/unit/drive/index_fixture.h"

namespace strata::drive {
namespace {

constexpr std::array kSomeTables = {Table::kRows, Table::kBlobs, Table::kDropped, Table::kLog,
                                    Table::kGone};

template <typename Call>
auto under_file_limit(rlim_t limit, Call call) {
  rlimit before{};
  EXPECT_EQ(getrlimit(RLIMIT_NOFILE, &before), 0);
  const rlimit lowered{.rlim_cur = limit, .rlim_max = before.rlim_max};
  EXPECT_EQ(setrlimit(RLIMIT_NOFILE, &lowered), 0);
  auto result = call();
  EXPECT_EQ(setrlimit(RLIMIT_NOFILE, &before), 0);
  return result;
}

class IndexDescriptors : public IndexFixture {
 protected:
  // Writes and reads more than ten table files on a real disk.
  void expect_open_tables(rlim_t limit, ptrdiff_t share) {
    const testing::TempFolder folder;
    io::PosixFileSystem files;
    auto opened = under_file_limit(
        limit, [&] { return Index::open(files, folder.path(), *cache_, [](const Error&) {}); });
    index_ = std::move(opened).value();
    for (size_t i = 0; i < 2; ++i) {
      for (const Table table : kSomeTables) put(table, key(i), "value");
      EXPECT_TRUE(index_->checkpoint(here).ok());
    }
    for (const Table table : kSomeTables) EXPECT_EQ(count(table).value(), 2u);
    // A merge has further files open until it ends.
    EXPECT_TRUE(wait_until([&] { return open_tables() <= share; }, std::chrono::seconds(20)))
        << open_tables() << " under a limit of " << limit;
    index_.reset();
  }

  static ptrdiff_t open_tables() {
    const auto is_table = [](const std::filesystem::directory_entry& link) {
      std::error_code closed;
      return std::filesystem::read_symlink(link, closed).extension() == ".sst";
    };
    return std::count_if(std::filesystem::directory_iterator("/proc/self/fd"), {}, is_table);
  }
};

TEST_F(IndexDescriptors, open_tables_take_a_share_of_the_limit) {
  expect_open_tables(110, 3);
  expect_open_tables(256, 8);
  expect_open_tables(320, 10);
}

TEST_F(IndexDescriptors, a_checkpoint_waits_for_a_descriptor_and_survives_a_power_cut) {
  size_t rows = 0;
  for (const auto call : {fault::Operation::kOpen, fault::Operation::kSyncDirectory}) {
    put(Table::kRows, key(rows++), "value");
    const uint64_t reports = descriptor_shortage_reports();
    const fault::FaultRule shortage{.operation = call, .times = 3, .code = Code::kBusy};
    ASSERT_TRUE(faulty_.set_plan({.rules = {shortage}}).ok());
    const Status written = index_->checkpoint(here);
    ASSERT_TRUE(written.ok()) << written.error().to_string();
    EXPECT_EQ(faulty_.rule_hits(), std::vector<uint64_t>{3});
    EXPECT_GT(descriptor_shortage_reports(), reports);
    disk_.cut_after(0);
    index_.reset();
    SeededRandom random(1);
    disk_.crash(random, {.survival = io::Survival::kNothing});
    ASSERT_TRUE(open().ok());
    EXPECT_EQ(count(Table::kRows).value(), rows);
  }
}

// The event loops read from memory, and it is they who close idle connections.
TEST_F(IndexDescriptors, a_read_from_memory_does_not_wait_behind_one_that_lacks_a_descriptor) {
  for (const Table table : kSomeTables) put(table, "key", "value");
  stop();
  ASSERT_TRUE(under_file_limit(110, [&] { return open(); }).ok());
  const fault::FaultRule shortage{.operation = fault::Operation::kOpen, .code = Code::kBusy};
  ASSERT_TRUE(faulty_.set_plan({.rules = {shortage}}).ok());
  const uint64_t reports = descriptor_shortage_reports();
  const std::jthread waiter([&] {
    for (const Table table : kSomeTables) EXPECT_EQ(get(table, "key"), "value");
  });
  const auto waits = [&] { return descriptor_shortage_reports() > reports; };
  EXPECT_TRUE(wait_until(waits, std::chrono::seconds(20)));
  for (const Table table : kSomeTables) {
    EXPECT_EQ(index_->get(table, "key", Tier::kMemory).value().state,
              Index::Found::State::kWouldBlock);
  }
  faulty_.clear_plan();
}

TEST(BlobDescriptors, a_refused_file_reports_the_shortage) {
  const testing::TempFolder folder;
  io::PosixFileSystem files;
  std::vector<UniqueFd> taken(100);
  for (UniqueFd& fd : taken) fd = UniqueFd(open("/dev/null", O_RDONLY | O_CLOEXEC));
  const auto create = [&](io::FileSystem& on) {
    return open_blob_file(on, folder / "blob", {.write = true, .create = true});
  };
  const uint64_t reports = descriptor_shortage_reports();
  EXPECT_TRUE(create(files).ok());
  EXPECT_EQ(descriptor_shortage_reports(), reports);

  // The few that are left belong to the indexes.
  const auto limit = static_cast<rlim_t>(taken.back().get()) + 8;
  EXPECT_EQ(under_file_limit(limit, [&] { return create(files); }).error().code, Code::kBusy);
  EXPECT_EQ(descriptor_shortage_reports(), reports + 1);

  fault::FaultyFileSystem exhausted(files);
  ASSERT_TRUE(exhausted.set_plan({.rules = {{.code = Code::kBusy}}}).ok());
  EXPECT_EQ(create(exhausted).error().code, Code::kBusy);
  EXPECT_EQ(descriptor_shortage_reports(), reports + 2);
}

}  // namespace
}  // namespace strata::drive
