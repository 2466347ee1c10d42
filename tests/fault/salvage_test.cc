// `strata drive salvage` after each kind of damage to each file of a drive: all that it does not
// list is right, the loss is in proportion to the damage, and the old drive stays as it is.
#include "objstore/salvage/salvage.h"

#include <fmt/format.h>

#include "objstore/drive/log_head.h"
#include "objstore/object/records/row_keys.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/fault/known_store.h"
#include "tests/support/damage.h"
#include "tests/support/format1_index.h"
#include "tests/support/index_access.h"
#include "tests/support/object_fixture.h"
#include "tests/support/seeds.h"

namespace strata::salvage {
namespace {

using Disk = std::unique_ptr<io::MemoryFileSystem>;
// Absent: deleted.
using Model = std::map<std::string, std::optional<std::string>>;

// A small disk has small segments and tables.
Disk small_disk() {
  return std::make_unique<io::MemoryFileSystem>(io::MemoryDiskOptions{.capacity_bytes = 64 * kMiB});
}

Disk disk_as_it_is(const io::MemoryFileSystem& disk) {
  SeededRandom unused(0);
  return disk.crash_copy(unused, {.survival = io::Survival::kEverything});
}

// The object store of some drives, with the bucket "bucket".
class Served {
 public:
  Served(std::vector<io::FileSystem*> disks, uint64_t seed, std::vector<std::string> lost = {})
      : drives(disks, static_cast<uint32_t>(disks.size()), seed), random_(seed) {
    drives.accept_loss = std::move(lost);
    started = drives.start();
    if (started.ok()) objects_.emplace(drives.store(), clock_, random_);
  }
  bool makes_bucket() {
    return drives.run(objects_->create_bucket({.name = "bucket", .region = "us-east-1"})).ok();
  }
  Status put(const std::string& key, const std::string& bytes) {
    object::PutRequest request;
    request.bucket = "bucket";
    request.key = key;
    async::MemorySource body(as_bytes(bytes));
    TRY(drives.run(objects_->put(std::move(request), body)));
    return {};
  }
  Status remove(const std::string& key) {
    object::RemoveRequest request;
    request.bucket = "bucket";
    request.key = key;
    TRY(drives.run(objects_->remove(std::move(request))));
    return {};
  }
  Result<std::optional<std::string>> get(const std::string& key) {
    object::GetRequest request;
    request.bucket = "bucket";
    request.key = key;
    auto open = drives.run(objects_->get(std::move(request)));
    if (!open.ok() && open.error().code == Code::kNotFound) return std::optional<std::string>();
    if (!open.ok()) return open.error();
    TRY_ASSIGN(std::string bytes, drives.run(testing::read_all(*open->body)));
    return std::optional(std::move(bytes));
  }

  tests::ReplicaFixture drives;
  Status started;

 private:
  testing::StillClock clock_;
  SeededRandom random_;
  std::optional<object::ObjectStore> objects_;
};

void change_objects(Served& served, Model& model, SeededRandom& random, int changes) {
  for (int i = 0; i < changes; ++i) {
    const std::string key = fmt::format("key{:03}", random.next_u64() % 300);
    const uint64_t choice = random.next_u64() % 20;
    if (choice < 4) {
      ASSERT_TRUE(served.remove(key).ok());
      model[key].reset();
      continue;
    }
    model[key] = tests::random_text(random.next_u64(), choice == 4 ? 0 : random.next_u64() % 3000);
    ASSERT_TRUE(served.put(key, *model[key]).ok());
  }
}

void clean_first_segments(io::FileSystem& disk) {
  tests::with_index(disk, "/d0", [](drive::Index& index) {
    const std::vector<drive::SegmentUsage> segments = index.segments().value();
    for (const drive::SegmentUsage& segment : segments) {
      if (!segment.complete || (segment.number != 1 && segment.number != 3)) continue;
      ASSERT_TRUE(index.remove_segment(segment, [](const auto& work) { return work(); }).ok());
    }
    index.seal();
  });
}

// A running server does this some milliseconds after its last write.
void note_end_in_head(io::FileSystem& disk) {
  drive::SegmentPoint end;
  for (const std::string& path : tests::paths_with(disk, "/d0/index", ".seg")) {
    const ByteVector bytes = io::read_file(disk, path, kGiB).value();
    drive::SegmentPoint at{*drive::segment_number(path.substr(path.rfind('/') + 1)), 0};
    while (const auto header = drive::decode_header(Bytes(bytes).subspan(at.offset), at)) {
      at.offset +=
          static_cast<uint32_t>(drive::record_bytes(header->operation_bytes, header->value_bytes));
      end = at;
    }
  }
  const std::string head = drive::encode_log_head({.flushed = end});
  ASSERT_TRUE(io::write_file_atomic(disk, "/d0/index/head", as_bytes(head)).ok());
}

enum class Ending { kStopped, kKilled, kFormat1 };

// Tables on several levels, segments that were cleaned away and others that are only kept.
Disk used_drive(Model& model, uint64_t seed, Ending ending) {
  SeededRandom random(seed);
  Disk disk = small_disk();
  for (int life = 0; life < 3; ++life) {
    if (life == 2) clean_first_segments(*disk);
    Served served({disk.get()}, seed + life);
    served.started.value();
    served.makes_bucket();
    change_objects(served, model, random, life < 2 ? 350 : 120);
    const std::string key = fmt::format("large{}", life);
    model[key] = tests::random_text(seed + life, 140'000);
    served.put(key, *model[key]).value();
    served.drives.store().settle();
    if (life == 2 && ending == Ending::kKilled) {
      Disk killed = disk_as_it_is(*disk);
      note_end_in_head(*killed);
      return killed;
    }
  }
  if (ending == Ending::kFormat1) tests::rewrite_as_format1(*disk, "/d0", 20, true);
  return disk;
}

struct Outcome {
  Disk disk = small_disk();
  std::vector<Loss> losses;
  Result<Salvaged> salvaged = Salvaged();

  Outcome(io::FileSystem& old, const std::string& path = "/d0") { run(old, path); }
  Outcome() = default;
  void run(io::FileSystem& old, const std::string& path = "/d0") {
    salvaged =
        salvage_drive({old, path, *disk, path, [this](const Loss& l) { losses.push_back(l); }});
  }
  [[nodiscard]] bool names(const std::string& row, Loss::Kind kind) const {
    return std::ranges::any_of(losses, [&](const Loss& loss) {
      if (loss.kind == Loss::Kind::kChanges) return kind != Loss::Kind::kDamaged;
      if (loss.kind != Loss::Kind::kRange) return loss.kind == kind && loss.row == row;
      return kind == Loss::Kind::kMissing && loss.row <= row &&
             (loss.last_row.empty() || row <= loss.last_row);
    });
  }
};

// How many objects are not as the model has them. Each must be listed as what it is.
size_t count_listed_differences(const Outcome& outcome, const Model& model) {
  Served served({outcome.disk.get()}, 1);
  EXPECT_TRUE(served.started.ok()) << served.started.error().to_string();
  if (!served.started.ok()) return 0;
  if (outcome.names(object::rows::bucket("bucket"), Loss::Kind::kMissing)) served.makes_bucket();
  size_t different = 0;
  for (const auto& [key, content] : model) {
    const auto read = served.get(key);
    if (read.ok() && *read == content) continue;
    ++different;
    const Loss::Kind kind = !read.ok() ? Loss::Kind::kDamaged
                            : *read    ? Loss::Kind::kOutdated
                                       : Loss::Kind::kMissing;
    EXPECT_TRUE(outcome.names(object::rows::object("bucket", key), kind))
        << key << " is not listed as " << kind_name(kind);
  }
  EXPECT_TRUE(served.put("after", "the salvage").ok());
  return different;
}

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
  for (const std::string& path : replica::files_below(*listed, "/d0")) {
    const std::string content = to_string(io::read_file(*listed, path, kGiB).value());
    const size_t last = content.find_last_not_of('\0');
    if (last == std::string::npos || path.find("OPTIONS") != std::string::npos) continue;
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
      ASSERT_LT(replica::failures_so_far(), replica::kFailuresShown);
    }
  }
}

class Salvage : public ::testing::Test {
 protected:
  const uint64_t seed = tests::test_seed();
  const ::testing::ScopedTrace trace{__FILE__, __LINE__, fmt::format("STRATA_TEST_SEED={}", seed)};
  Model model;
};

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
  for (uint64_t i = 0; i < 30; ++i) {
    Outcome outcome;
    if (i < 6) {
      outcome.disk->set_capacity((i + 1) * 300 * kKiB);
    } else {
      outcome.disk->cut_after(i < 18 ? random.next_u64() % mutations : mutations + 18 - i);
    }
    outcome.run(*disk);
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
    replica::scrub_finds_something(all.drives);
  }
  Served filled({outcome.disk.get(), nullptr, nullptr}, seed, others);
  EXPECT_EQ(count_right(filled), model.size());
}

}  // namespace
}  // namespace strata::salvage
