// Every file of a drive that has been in use is flipped, cut, zeroed and removed in turn. Then the
// drive is cleaned, everything is read and listed, and the drive is replaced.
//
// With three copies everything must be right, also on the new drive alone. With one copy each
// answer is right or an error, or the start is refused; a replacement copies all or does not end;
// and when the damage is undone everything is there again.
// Without STRATA_TEST_EXHAUSTIVE=1 most files get each kind of damage at one place, by seed.
#include "tests/fault/file_damage.h"

#include "common/base/log.h"
#include "tests/fault/used_store.h"

namespace strata::store::local {
namespace {

// Rows for several table files, and bodies for several segments.
constexpr UsedStore::Size kLargeRows{
    .objects = 400, .body_bytes_max = 6000, .metadata_bytes = 1900};
// So many that the places of their bodies fill several table files too.
constexpr UsedStore::Size kManyBodies{
    .objects = 11'000, .body_bytes_max = 300, .metadata_bytes = 1};

std::vector<std::string> files_of_drive(io::FileSystem& disk, std::string_view end) {
  std::vector<std::string> paths = files_below(disk, "/d0");
  std::erase_if(paths, [&](const std::string& path) { return !path.ends_with(end); });
  std::ranges::sort(paths);
  return paths;
}

std::vector<std::string> tables_with(io::FileSystem& disk, std::string_view text) {
  std::vector<std::string> paths = files_of_drive(disk, ".sst");
  std::erase_if(paths, [&](const std::string& path) {
    const ByteVector all = io::read_file(disk, path, kGiB).value();
    return as_text(all).find(text) == std::string::npos;
  });
  return paths;
}

class DamageTrial {
 public:
  DamageTrial(const UsedStore& used, FileDamage damage, bool scrubs)
      : used_(used),
        damage_(std::move(damage)),
        scrubs_(scrubs),
        disks_(copy_of(used.disks())),
        // Another seed than the store was made with, or new drives would get the ids of old ones.
        fixture_(pointers_to(disks_), static_cast<uint32_t>(disks_.size()), 2) {
    fixture_.workers.orphan_age = Duration::zero();
  }

  void run(tests::Sweep& sweep) {
    damage_.apply(*disks_[0]);
    sweep.count(damage_.changed_the_file());
    clean_drive(*disks_[0], "/d0");
    disks_.size() == 1 ? with_one_copy() : with_three_copies();
  }

 private:
  void with_three_copies() {
    ASSERT_TRUE(holds(fixture_.start()));
    ASSERT_TRUE(holds(fixture_.resync()));
    expect_all_right("with the damage");
    scrub_and_sweep();
    ASSERT_TRUE(holds(replace()));
    expect_all_right("after the replacement");
    fixture_.stop();
    fixture_.disks() = {nullptr, nullptr, nullptr, new_disk_.get()};
    fixture_.accept_loss = {used_.ids()[1], used_.ids()[2]};
    ASSERT_TRUE(holds(fixture_.start()));
    expect_all_right("on the new drive alone");
  }

  void with_one_copy() {
    if (fixture_.start().ok()) {
      expect_nothing_wrong("with the damage");
      scrub_and_sweep();
      if (replace().ok()) return expect_all_right("after the replacement");
      expect_nothing_wrong("while the replacement waits");
      fixture_.stop();
    }
    damage_.undo(*disks_[0]);
    ASSERT_TRUE(holds(fixture_.start()));
    expect_all_right("after the damage was undone");
    ASSERT_TRUE(holds(fixture_.resync()));
    if (fixture_.disks().size() > 1) expect_all_right("when the replacement has gone on");
  }

  void scrub_and_sweep() {
    if (!scrubs_) return;
    scrub_finds_something(fixture_);
    worker::Worker& orphans = *fixture_.store().workers().at(1).worker;
    for (int steps = 0; steps < 10'000; ++steps) {
      const Result<worker::Step> step = orphans.step();
      if (!step.ok() || !step->more) break;
    }
  }

  Status replace() {
    const std::string path = fmt::format("/d{}", disks_.size());
    TRY(fixture_.store().replace_drive(used_.ids()[0], {new_disk_.get(), path}));
    fixture_.disks().push_back(new_disk_.get());
    TRY(fixture_.resync());
    const StoreStatus status = fixture_.store().status();
    EXPECT_EQ(status.drives_in_service(), disks_.size());
    EXPECT_EQ(std::ranges::count(status.drives, used_.ids()[0], &DriveStatus::id), 0);
    return {};
  }

  static ::testing::AssertionResult holds(const Status& status) {
    if (status.ok()) return ::testing::AssertionSuccess();
    return ::testing::AssertionFailure() << status.error().to_string();
  }
  void expect_all_right(const char* when) {
    const Findings findings = used_.compare(fixture_);
    EXPECT_EQ(findings.wrong + findings.errors, 0U) << when << ": " << findings.first;
  }
  void expect_nothing_wrong(const char* when) {
    const Findings findings = used_.compare(fixture_);
    EXPECT_EQ(findings.wrong, 0U) << when << ": " << findings.first;
  }

  const UsedStore& used_;
  FileDamage damage_;
  const bool scrubs_;
  const Disks disks_;
  const std::unique_ptr<io::MemoryFileSystem> new_disk_ = small_disk();
  tests::ReplicaFixture fixture_;
};

// By the number of copies.
class EveryFile : public ::testing::TestWithParam<uint32_t> {
 protected:
  void SetUp() override { log::start(log::Level::kOff, log::Format::kHuman); }
  void TearDown() override { log::start(log::Level::kWarning, log::Format::kHuman); }

  static bool is_wanted(const std::string& path) {
    const char* const only = std::getenv("STRATA_TEST_FILE");
    return only == nullptr || path.find(only) != std::string::npos;
  }
  void try_all(tests::Sweep& sweep, const UsedStore& used, const std::vector<FileDamage>& damages) {
    for (const FileDamage& damage : damages) {
      const bool scrubs = random_.below(2) == 0;
      SCOPED_TRACE(fmt::format("{}{}; STRATA_TEST_SEED={}", damage.text(),
                               scrubs ? ", with a scrub" : "", seed_));
      DamageTrial(used, damage, scrubs).run(sweep);
      if (failures_so_far() > kFailuresShown) break;
    }
    std::printf("%zu trials; STRATA_TEST_SEED=%llu\n", damages.size(),
                static_cast<unsigned long long>(seed_));
  }
  void harm_every_file(tests::Sweep& sweep, Harm harm) {
    const UsedStore used(GetParam(), kLargeRows, seed_);
    io::FileSystem& disk = *used.disks()[0];
    const std::string newest = files_of_drive(disk, ".seg").back();
    std::vector<FileDamage> damages;
    for (const std::string& path : files_of_drive(disk, "")) {
      if (!is_wanted(path)) continue;
      // These two have an end that a crash may tear, which damage must not pass for.
      const bool grows = path == newest || path.find("/MANIFEST-") != std::string::npos;
      std::ranges::copy(damages_of(sweep, disk, path, harm, grows, random_),
                        std::back_inserter(damages));
    }
    try_all(sweep, used, damages);
  }
  // A walk comes to that block from the file before, and must not take it for the end.
  void flip_first_blocks(tests::Sweep& sweep, const UsedStore& used,
                         const std::vector<std::string>& paths) {
    std::vector<FileDamage> damages;
    for (const std::string& path : paths) {
      if (is_wanted(path)) damages.emplace_back(path, Harm::kFlip, random_.below(32));
    }
    try_all(sweep, used, damages);
  }

  const uint64_t seed_ = tests::test_seed();
  SeededRandom random_{seed_};
};

// What the other tests take for granted.
TEST_P(EveryFile, is_of_a_drive_with_several_tables_that_was_cleaned_and_has_more_to_clean) {
  const UsedStore used(GetParam(), kLargeRows, seed_);
  const Disks disks = copy_of(used.disks());
  EXPECT_GE(tables_with(*disks[0], std::string(kLargeRows.metadata_bytes, 'n')).size(), 3U);
  const std::vector<std::string> segments = files_of_drive(*disks[0], ".seg");
  ASSERT_GE(segments.size(), 4U);
  EXPECT_FALSE(segments.front().ends_with(drive::segment_name(1)));
  clean_drive(*disks[0], "/d0");
  EXPECT_FALSE(std::ranges::includes(files_of_drive(*disks[0], ".seg"), segments));
  tests::ReplicaFixture fixture(pointers_to(disks), GetParam());
  ASSERT_TRUE(fixture.start().ok());
  const Findings findings = used.compare(fixture);
  EXPECT_EQ(findings.wrong + findings.errors, 0U) << findings.first;
}

TEST_P(EveryFile, may_have_a_bit_flipped) {
  tests::Sweep sweep;
  harm_every_file(sweep, Harm::kFlip);
}

TEST_P(EveryFile, may_be_cut) {
  tests::Sweep sweep;
  harm_every_file(sweep, Harm::kCut);
}

TEST_P(EveryFile, may_be_zeroed) {
  tests::Sweep sweep;
  harm_every_file(sweep, Harm::kZero);
}

TEST_P(EveryFile, may_be_removed) {
  tests::Sweep sweep;
  harm_every_file(sweep, Harm::kRemove);
}

TEST_P(EveryFile, of_a_table_may_have_a_bad_first_block) {
  const UsedStore used(GetParam(), kLargeRows, seed_);
  tests::Sweep sweep;
  flip_first_blocks(sweep, used, files_of_drive(*used.disks()[0], ".sst"));
}

// The cleaner goes by them. A table file has the name of its table in it.
TEST_P(EveryFile, of_the_places_of_many_bodies_may_have_a_bad_first_block) {
  const UsedStore used(GetParam(), kManyBodies, seed_);
  tests::Sweep sweep;
  const std::vector<std::string> paths =
      tables_with(*used.disks()[0], sweep.whole() ? "" : "places");
  EXPECT_GE(paths.size(), 2U);
  flip_first_blocks(sweep, used, paths);
}

INSTANTIATE_TEST_SUITE_P(Copies, EveryFile, ::testing::Values(1U, 3U),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace strata::store::local
