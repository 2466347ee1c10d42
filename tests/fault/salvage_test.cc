// `strata drive salvage` after each kind of damage to each file of a drive: all that it does not
// list is right, the loss is in proportion to the damage, and the old drive stays as it is.
#include "objstore/services/salvage/salvage.h"

#include <fmt/format.h>

#include "tests/disk/faulty_file_system.h"
#include "tests/fault/salvage_outcome.h"
#include "tests/support/sweep.h"

namespace strata::salvage {
namespace {

enum class Harm { kFlipBit, kFlipByte, kZeroPage, kCut, kRemove };

// Returns the bytes that it took.
uint64_t do_harm(io::FileSystem& disk, const std::string& path, Harm harm, uint64_t at) {
  const uint64_t size = disk.info(path)->size_bytes;
  switch (harm) {
    case Harm::kFlipBit:
    case Harm::kFlipByte:
      for (unsigned bit = 0; bit < (harm == Harm::kFlipBit ? 1 : 8); ++bit) {
        tests::flip_in_file(disk, path, at, bit);
      }
      return 1;
    case Harm::kZeroPage:
      at = round_down(at, 4096);
      tests::zero_in_file(disk, path, at, std::min<uint64_t>(4096, size - at));
      return 4096;
    case Harm::kCut:
      tests::cut_file(disk, path, at);
      return size - at;
    case Harm::kRemove:
      disk.remove_file(path).value();
      break;
  }
  return size;
}

void expect_proportion(const std::string& path, std::string_view content, uint64_t harmed_bytes,
                       size_t different) {
  constexpr uint64_t kRowBytesMin = 64;
  size_t allowed = 0;
  // The name of the family follows that of its property.
  if (path.ends_with(".sst") && content.find("namerows") != std::string_view::npos) {
    allowed = (harmed_bytes + 16 * kKiB) / kRowBytesMin;
  } else if (path.ends_with(".sst") && content.find("namedata") != std::string_view::npos) {
    allowed = (harmed_bytes + 8 * kKiB) / kRowBytesMin;
  } else if (path.ends_with(".seg") || path.ends_with(".log") || path.ends_with(".blob")) {
    allowed = harmed_bytes / kRowBytesMin + 2;
  } else if (path.starts_with("/d0/blobs")) {
    allowed = 1;
  }
  EXPECT_LE(different, allowed);
}

void harm_every_file(const io::MemoryFileSystem& whole, const Model& model, uint64_t seed,
                     Ending ending) {
  SeededRandom random(seed);
  const Disk listed = disk_as_it_is(whole);
  const Outcome unharmed(*listed);
  ASSERT_TRUE(unharmed.salvaged.ok()) << unharmed.salvaged.error().to_string();
  EXPECT_TRUE(unharmed.losses.empty()) << unharmed.losses.front().text;
  EXPECT_TRUE(unharmed.salvaged->damage.empty()) << unharmed.salvaged->damage.front();
  EXPECT_EQ(count_listed_differences(unharmed, model), 0U);
  for (const std::string& path : store::local::files_below(*listed, "/d0")) {
    const std::string content = to_string(io::read_file(*listed, path, kGiB).value());
    const size_t last = content.find_last_not_of('\0');
    if (last == std::string::npos) continue;
    for (const Harm harm :
         {Harm::kFlipBit, Harm::kFlipByte, Harm::kZeroPage, Harm::kCut, Harm::kRemove}) {
      const uint64_t at = random.next_u64() % (last + 1);
      SCOPED_TRACE(fmt::format("{}, harm {} at {} of {}", path, static_cast<int>(harm), at, last));
      const Disk disk = disk_as_it_is(whole);
      const uint64_t harmed_bytes = do_harm(*disk, path, harm, at);
      const uint64_t mutations = disk->mutations();
      const Outcome outcome(*disk);
      ASSERT_TRUE(outcome.salvaged.ok()) << outcome.salvaged.error().to_string();
      EXPECT_EQ(disk->mutations(), mutations) << "the old drive was changed";
      expect_proportion(path, content, harmed_bytes, count_listed_differences(outcome, model));
      const bool has_second_source = path.find("identity") != std::string::npos ||
                                     path.find("MANIFEST") != std::string::npos ||
                                     path.ends_with("CURRENT") || path.ends_with("head");
      if (has_second_source && ending == Ending::kStopped) {
        EXPECT_TRUE(outcome.losses.empty()) << outcome.losses.front().text;
      }
      ASSERT_LT(store::local::failures_so_far(), store::local::kFailuresShown);
    }
  }
}

TEST_F(Salvage, EveryFileOfAStoppedDrive) {
  harm_every_file(*used_drive(model, seed, Ending::kStopped), model, seed, Ending::kStopped);
}

// After a move the log does not name every row, so that losses are told as ranges.
TEST_F(Salvage, EveryFileOfAKilledDriveThatTookPartInAMove) {
  const Disk disk = used_drive(model, seed, Ending::kKilled);
  drive::Identity identity = drive::read_identity(*disk, "/d0").value();
  ++identity.layout;
  ASSERT_TRUE(drive::write_identity(*disk, "/d0", identity).ok());
  harm_every_file(*disk, model, seed, Ending::kKilled);
}

TEST_F(Salvage, EveryFileOfADriveOfFormat1) {
  harm_every_file(*used_drive(model, seed, Ending::kFormat1), model, seed, Ending::kFormat1);
}

TEST_F(Salvage, SegmentsThatWereNeverCleanedMakeUpForAllTables) {
  const Disk disk = small_disk();
  {
    SeededRandom random(seed);
    Served served({disk.get()}, seed);
    ASSERT_TRUE(served.makes_bucket());
    change_objects(served, model, random, 60);
  }
  for (const std::string& path : tests::paths_with(*disk, "/d0/index", ".sst")) {
    ASSERT_TRUE(disk->remove_file(path).ok());
  }
  const Outcome outcome(*disk);
  EXPECT_TRUE(outcome.losses.empty()) << outcome.losses.front().text;
  EXPECT_EQ(count_listed_differences(outcome, model), 0U);
}

TEST_F(Salvage, ReadErrorsCostTheirPagesAndARefusalIsNoLoss) {
  const Disk disk = used_drive(model, seed, Ending::kStopped);
  fault::FaultyFileSystem faulty(*disk);
  fault::FaultRule rule{.operation = fault::Operation::kRead, .path_contains = "/index/0"};
  rule.probability = 0.2;
  ASSERT_TRUE(faulty.set_plan({.seed = seed, .rules = {rule}}).ok());
  const Outcome outcome(faulty);
  ASSERT_TRUE(outcome.salvaged.ok()) << outcome.salvaged.error().to_string();
  EXPECT_LT(count_listed_differences(outcome, model), model.size());

  rule = {.operation = fault::Operation::kOpen, .path_contains = "/blobs/"};
  rule.code = Code::kPermissionDenied;
  ASSERT_TRUE(faulty.set_plan({.rules = {rule}}).ok());
  const Outcome refused(faulty);
  EXPECT_FALSE(refused.salvaged.ok());
  EXPECT_FALSE(drive::read_identity(*refused.disk, "/d0").ok());
}

TEST_F(Salvage, ACutOrAFullDiskLeavesAWholeDriveOrNone) {
  const Disk disk = used_drive(model, seed, Ending::kStopped);
  const uint64_t mutations = Outcome(*disk).disk->mutations();
  SeededRandom random(seed);
  tests::Sweep sweep;
  for (uint64_t i = 0; i < (sweep.whole() ? 7 + mutations : 30); ++i) {
    Outcome outcome;
    if (i < 6) {
      outcome.disk->set_capacity((i + 1) * 300 * kKiB);
    } else if (sweep.whole()) {
      outcome.disk->cut_after(i - 6);
    } else {
      outcome.disk->cut_after(i < 18 ? random.next_u64() % mutations : mutations + 18 - i);
    }
    outcome.run(*disk);
    if (i >= 6) sweep.count(!outcome.disk->powered());
    outcome.disk->crash(random);
    outcome.disk->set_capacity(64 * kMiB);
    if (drive::read_identity(*outcome.disk, "/d0").ok()) {
      EXPECT_EQ(count_listed_differences(outcome, model), 0U) << i;
    } else {
      EXPECT_FALSE(outcome.salvaged.ok()) << i;
    }
  }
}

TEST_F(Salvage, OfThreeCopiesItIsFilledByTheOthersOrCountsWithoutThem) {
  std::array<Disk, 3> disks = {small_disk(), small_disk(), small_disk()};
  {
    SeededRandom random(seed);
    Served served({disks[0].get(), disks[1].get(), disks[2].get()}, seed);
    ASSERT_TRUE(served.makes_bucket());
    change_objects(served, model, random, 80);
  }
  EXPECT_FALSE(Outcome(*disks[0]).salvaged->filling);
  for (const std::string& path : tests::paths_with(*disks[0], "/d0/index", ".sst")) {
    ASSERT_TRUE(disks[0]->remove_file(path).ok());
  }
  tests::cut_file(*disks[0], "/d0/index/000001.seg", 40'000);
  const Outcome outcome(*disks[0]);
  ASSERT_TRUE(outcome.salvaged->filling);
  const auto count_right = [&](Served& served) {
    served.started.value();
    return static_cast<size_t>(std::ranges::count_if(model, [&](const auto& object) {
      const auto read = served.get(object.first);
      return read.ok() && *read == object.second;
    }));
  };
  const std::vector<std::string> others = {drive::read_identity(*disks[1], "/d1")->drive.to_hex(),
                                           drive::read_identity(*disks[2], "/d2")->drive.to_hex()};
  const Disk alone = disk_as_it_is(*outcome.disk);
  EXPECT_FALSE(Served({alone.get(), nullptr, nullptr}, seed).started.ok());
  Served last({alone.get(), nullptr, nullptr}, seed, others);
  EXPECT_GT(count_right(last), 10U);
  {
    Served all({outcome.disk.get(), disks[1].get(), disks[2].get()}, seed);
    EXPECT_EQ(count_right(all), model.size());
    ASSERT_TRUE(all.drives.resync().ok());
    store::local::scrub_finds_something(all.drives);
  }
  Served filled({outcome.disk.get(), nullptr, nullptr}, seed, others);
  EXPECT_EQ(count_right(filled), model.size());
}

}  // namespace
}  // namespace strata::salvage
