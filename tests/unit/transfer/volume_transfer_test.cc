#include "blockdev/volume/migration/volume_migration.h"

#include <fmt/format.h>

#include <cerrno>

#include "blockdev/volume/volume_folder.h"
#include "tests/support/snapshot_fixture.h"

namespace strata::migration {
namespace {

class VolumeTransferTest : public ::testing::Test {
 protected:
  VolumeTransferTest() { begin(); }
  void begin() {
    const auto remember = [this](std::string ids) {
      copies = std::move(ids);
      return Status();
    };
    volumes.emplace(
        VolumeMigration::Deps{catalog, *place, SkippedVolumes::kNone, copies, remember});
  }
  void copy_all() {
    for (int passes = 0; passes < 2; ++passes) {
      while (!volumes->step().value()) {
      }
    }
    EXPECT_EQ(volumes->differences(), 0u);
  }
  void write(const std::string& name, uint64_t offset, std::string_view text) {
    const auto lease = catalog.lease(name).value();
    ASSERT_EQ(testing::BlockIo(lease->device()).write(offset, as_bytes(text)), 0);
  }
  void expect_alike() {
    io::SystemClock clock;
    SystemRandom random;
    const auto there = volume::Catalog::open(files, here.path("there"), clock, random,
                                             {.data_keys = &here.data_keys()})
                           .value();
    ASSERT_EQ(there->keys().size(), catalog.keys().size());
    for (const volume::VolumeInfo& original : catalog.list()) {
      const volume::VolumeInfo copy = there->show(original.name).value();
      EXPECT_EQ(copy.id, original.id);
      EXPECT_TRUE(copy.provision == original.provision);
      const auto lease = there->lease(original.name).value();
      EXPECT_TRUE(here.read_all(lease->device()) == here.volume_bytes(original.name));
    }
  }

  testing::SnapshotFixture here;
  volume::Catalog& catalog = here.catalog();
  io::PosixFileSystem files;
  std::unique_ptr<VolumeDestination> place =
      folder_destination(files, here.path("there"), false).value();
  std::string copies;
  std::optional<VolumeMigration> volumes;
};

TEST_F(VolumeTransferTest, copies_follow_what_happens_to_their_volumes) {
  for (const char* const name : {"a", "b", "c"}) {
    ASSERT_TRUE(catalog.create(name, kMiB).ok());
    write(name, 5000, name);
  }
  copy_all();
  ASSERT_TRUE(catalog.remove("c").ok());
  ASSERT_TRUE(catalog.rename("a", "c").ok());
  ASSERT_TRUE(catalog.rename("b", "a").ok());
  ASSERT_TRUE(catalog.rename("c", "b").ok());
  ASSERT_TRUE(catalog.resize("a", 2 * kMiB).ok());
  volume::ProvisionChange change;
  change.profile = "gp3";
  ASSERT_TRUE(catalog.set("a", change).ok());
  write("a", kMiB + 1, "in the new part");
  copy_all();
  const uint64_t read = volumes->copied().read_bytes;
  write("b", 9000, "one block");
  copy_all();
  EXPECT_EQ(volumes->copied().read_bytes, read + 4096);
  expect_alike();
}

TEST_F(VolumeTransferTest, after_a_restart_it_finds_what_was_written_and_trimmed_meanwhile) {
  ASSERT_TRUE(catalog.create("a", 2 * kMiB).ok());
  write("a", 0, "goes");
  copy_all();
  ASSERT_TRUE(catalog.end_move().ok());
  write("a", kMiB, "comes");
  {
    const auto lease = catalog.lease("a").value();
    ASSERT_EQ(testing::BlockIo(lease->device()).range(device::Op::kTrim, 0, kMiB), 0);
  }
  begin();
  copy_all();
  expect_alike();
}

TEST_F(VolumeTransferTest, a_volume_that_ends_within_a_block_keeps_its_size) {
  const std::string incoming = fmt::format("{}odd", volume::kIncomingImage);
  const std::string folder = io::parent_path(catalog.create("even", kMiB)->folder);
  ASSERT_TRUE(
      io::write_file_atomic(files, io::join_path(folder, incoming), as_bytes("first")).ok());
  ASSERT_TRUE(catalog.create("odd", kMiB + 512, {.image = incoming}).ok());
  copy_all();
  write("odd", kMiB + 508, "last");
  copy_all();
  expect_alike();
}

TEST_F(VolumeTransferTest, a_catalogue_that_is_closed_refuses_open_connections_too) {
  ASSERT_TRUE(catalog.create("a", kMiB).ok());
  const auto lease = catalog.lease("a").value();
  testing::BlockIo io(lease->device());
  catalog.refuse_changes(true);
  EXPECT_EQ(io.write(0, as_bytes("late")), -EPERM);
  EXPECT_EQ(io.range(device::Op::kTrim, 0, 4096), -EPERM);
  EXPECT_EQ(io.flush(), 0);
  EXPECT_EQ(catalog.create("b", kMiB).error().code, Code::kBusy);
  EXPECT_FALSE(catalog.changes_in_flight());
  catalog.refuse_changes(false);
  EXPECT_EQ(io.write(0, as_bytes("again")), 0);
}

TEST(RangeSet, too_many_ranges_become_fewer_that_hold_them_all) {
  constexpr uint64_t kApart = 12 * kKiB;
  constexpr uint64_t kAdded = volume::RangeSet::kRangesMax + 10;
  volume::RangeSet set;
  for (uint64_t at = 0; at < kAdded; ++at) set.add(volume::ByteRange{at * kApart, 1});
  uint64_t found = 0;
  size_t ranges = 0;
  for (; !set.empty(); ++ranges) {
    const volume::ByteRange range = set.take(kTiB);
    ASSERT_LE(range.offset, found * kApart);
    while (found * kApart < range.offset + range.length) ++found;
  }
  EXPECT_GE(found, kAdded);
  EXPECT_LE(ranges, volume::RangeSet::kRangesMax);
}

}  // namespace
}  // namespace strata::migration
