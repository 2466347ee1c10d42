// The salvage after damage that one fault in one file does not make: no loss is silent, and none is
// made up.
#include "objstore/services/queues/rows.h"
#include "objstore/services/salvage/losses.h"
#include "objstore/services/salvage/table_file.h"
#include "objstore/store/local/drive/log_fragment.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/fault/salvage_outcome.h"
#include "tests/support/before_call.h"

namespace strata::salvage {
namespace {

using SalvageCase = Salvage;

std::string content_of(io::FileSystem& disk, const std::string& path) {
  return to_string(io::read_file(disk, path, kGiB).value());
}

void replace_content(io::FileSystem& disk, const std::string& path, std::string_view content) {
  ASSERT_TRUE(io::write_file_atomic(disk, path, as_bytes(content)).ok());
}

// The oldest first. The name of the family follows that of its property; "" stands for any.
std::vector<std::string> tables_of(io::FileSystem& disk, const std::string& family) {
  std::vector<std::string> paths = tests::paths_with(disk, "/d0/index", ".sst");
  std::erase_if(paths, [&](const std::string& path) {
    return content_of(disk, path).find("name" + family) == std::string::npos;
  });
  return paths;
}

std::string manifest_of(io::FileSystem& disk) {
  return tests::paths_with(disk, "/d0/index", "MANIFEST").back();
}

void merge_all(io::FileSystem& disk) {
  tests::with_index(disk, "/d0", [](drive::Index& index) {
    tests::merge_tables(index);
    index.seal();
  });
}

void expect_no_loss(const Outcome& outcome, const Model& model) {
  ASSERT_TRUE(outcome.salvaged.ok()) << outcome.salvaged.error().to_string();
  EXPECT_TRUE(outcome.losses.empty()) << outcome.losses.front().text;
  EXPECT_EQ(count_listed_differences(outcome, model), 0U);
}

TEST_F(SalvageCase, TablesThatAreGoneWithTheManifestAreLosses) {
  const std::vector<std::vector<std::string>> cases = {{"rows"}, {"rows", "blobs"}, {""}};
  for (const Ending ending : {Ending::kStopped, Ending::kFormat1}) {
    model.clear();
    const Disk whole = used_drive(model, seed, ending);
    for (size_t i = 0; i < 2 * cases.size(); ++i) {
      SCOPED_TRACE(fmt::format("ending {}, case {}", static_cast<int>(ending), i));
      const Disk disk = disk_as_it_is(*whole);
      for (const std::string& family : cases[i / 2]) {
        for (const std::string& path : tables_of(*disk, family)) disk->remove_file(path).value();
      }
      if (i % 2 == 0) tests::zero_in_file(*disk, manifest_of(*disk), 200, 64);
      if (i % 2 == 1) disk->remove_file(manifest_of(*disk)).value();
      const Outcome outcome(*disk);
      EXPECT_FALSE(outcome.losses.empty());
      count_listed_differences(outcome, model);
    }
  }
}

TEST_F(SalvageCase, OneOfTwoTablesOfRowsThatIsGoneWithTheManifestIsALoss) {
  const Disk disk = used_drive(model, seed, Ending::kStopped);
  merge_all(*disk);
  {
    SeededRandom random(seed + 1);
    Served served({disk.get()}, seed + 3);
    change_objects(served, model, random, 10);
  }
  disk->remove_file(manifest_of(*disk)).value();
  for (const char* const family : {"rows", "blobs"}) {
    SCOPED_TRACE(family);
    disk->remove_file(tables_of(*disk, family).front()).value();
    ASSERT_FALSE(tables_of(*disk, "rows").empty());
    const Outcome outcome(*disk);
    EXPECT_TRUE(outcome.names(object::rows::bucket("bucket"), Loss::Kind::kMissing));
    EXPECT_GT(count_listed_differences(outcome, model), 0U);
  }
}

TEST_F(SalvageCase, WithoutAManifestNothingProvesThatAllTablesAreThere) {
  const Disk disk = used_drive(model, seed, Ending::kStopped);
  EXPECT_FALSE(Outcome(*disk).salvaged->unproven);
  disk->remove_file(manifest_of(*disk)).value();
  EXPECT_TRUE(Outcome(*disk).salvaged->unproven);
}

TEST_F(SalvageCase, ATableWithTheContentOfAnotherIsALoss) {
  const Disk whole = used_drive(model, seed, Ending::kStopped);
  const std::string older = content_of(*whole, tables_of(*whole, "rows").back());
  merge_all(*whole);
  for (const std::string& other : {content_of(*whole, tables_of(*whole, "log").back()), older}) {
    const Disk disk = disk_as_it_is(*whole);
    replace_content(*disk, tables_of(*disk, "rows").back(), other);
    const Outcome outcome(*disk);
    EXPECT_FALSE(outcome.salvaged->damage.empty());
    EXPECT_FALSE(outcome.losses.empty());
    count_listed_differences(outcome, model);
  }
}

void expect_no_loss_wherever_the_manifest_is_cut(const Disk& whole) {
  const std::string manifest = content_of(*whole, manifest_of(*whole));
  const uint64_t rows = Outcome(*whole).salvaged->rows;
  for (size_t at = 0; at < manifest.size();) {
    SCOPED_TRACE(at);
    const Disk disk = disk_as_it_is(*whole);
    tests::cut_file(*disk, manifest_of(*disk), at);
    const Outcome outcome(*disk);
    EXPECT_TRUE(outcome.losses.empty()) << outcome.losses.front().text;
    EXPECT_EQ(outcome.salvaged->rows, rows);
    at +=
        drive::kFragmentHeaderBytes + drive::valid_fragment(as_bytes(manifest).subspan(at)).value();
  }
}

TEST_F(SalvageCase, AManifestThatIsCutBetweenRecordsCostsNothing) {
  const Disk whole = used_drive(model, seed, Ending::kStopped);
  merge_all(*whole);
  expect_no_loss_wherever_the_manifest_is_cut(whole);
}

TEST_F(SalvageCase, ACutManifestDoesNotCostWhatTheLogOfFormat1Held) {
  constexpr size_t kAllInTheLog = 1'000'000;
  const Disk whole = small_disk();
  {
    SeededRandom random(seed);
    Served served({whole.get()}, seed);
    ASSERT_TRUE(served.makes_bucket());
    change_objects(served, model, random, 10);
  }
  tests::rewrite_as_format1(*whole, "/d0", kAllInTheLog, true);
  // Only the index, since a whole start would merge the tables that are made of the log.
  drive::Identity identity = drive::read_identity(*whole, "/d0").value();
  identity.format = 2;
  ASSERT_TRUE(drive::write_identity(*whole, "/d0", identity).ok());
  tests::with_index(*whole, "/d0", [](drive::Index&) {});
  expect_no_loss_wherever_the_manifest_is_cut(whole);
}

TEST_F(SalvageCase, WithoutAManifestOtherTablesThatLostTheirEndCostNoRows) {
  const Disk whole = used_drive(model, seed, Ending::kStopped);
  merge_all(*whole);
  whole->remove_file(manifest_of(*whole)).value();
  for (const char* const family : {"default", "log", "blobs"}) {
    SCOPED_TRACE(family);
    const Disk disk = disk_as_it_is(*whole);
    const std::string path = tables_of(*disk, family).back();
    tests::cut_file(*disk, path, disk->info(path)->size_bytes - 60);
    expect_no_loss(Outcome(*disk), model);
  }
}

TEST_F(SalvageCase, BlocksInAWrongPlaceCostOnlyWhatTheyOverwrote) {
  constexpr size_t kRows = 3000;
  constexpr size_t kValueBytes = 100;
  constexpr size_t kMovedBytes = 20 * kKiB;
  const Disk disk = small_disk();
  ASSERT_TRUE(io::create_directories(*disk, "/d0/index").ok());
  tests::with_index(*disk, "/d0", [](drive::Index& index) {
    drive::Batch batch = index.batch();
    for (size_t i = 0; i < kRows; ++i) {
      batch.put(drive::Table::kRows, fmt::format("{:05}", i), std::string(kValueBytes, 'v'));
    }
    ASSERT_TRUE(index.write(batch, true).ok());
    index.seal();
  });
  const std::string path = tables_of(*disk, "rows").back();
  const std::string whole = content_of(*disk, path);
  using Move = std::pair<size_t, size_t>;
  for (const auto& [from, to] : {Move{250'000, 30'000}, Move{30'000, 250'000}, Move{250'000, 0}}) {
    replace_content(*disk, path,
                    std::string(whole).replace(to, kMovedBytes, whole, from, kMovedBytes));
    DamagedFile file = DamagedFile::open(*disk, path).value();
    std::vector<std::string> keys;
    const auto take = [&](const TableEntry& entry) {
      keys.emplace_back(entry.key);
      return Status();
    };
    ASSERT_TRUE(read_table(file, file.size(), {take, [](uint64_t, uint64_t) {}}).ok());
    EXPECT_GE(keys.size(), kRows - (kMovedBytes + 16 * kKiB) / kValueBytes) << to;
    EXPECT_TRUE(std::ranges::adjacent_find(keys, std::greater_equal()) == keys.end()) << to;
  }
}

TEST_F(SalvageCase, HundredsOfDamagedRecordsInOneSegmentBringNoOldObjectBack) {
  constexpr size_t kKeys = 300;
  io::MemoryFileSystem disk({.capacity_bytes = 256 * kMiB});
  {
    Served served({&disk}, seed);
    ASSERT_TRUE(served.makes_bucket());
    for (size_t i = 0; i < kKeys; ++i) {
      const std::string key = fmt::format("key{:03}", i);
      model[key] = "the new bytes";
      ASSERT_TRUE(served.put(key, "the old bytes").ok() && served.put(key, *model[key]).ok());
    }
  }
  const std::string path = "/d0/index/000001.seg";
  const std::string content = content_of(disk, path);
  size_t damaged = 0;
  drive::SegmentPoint at;
  while (const auto header = drive::decode_header(as_bytes(content).subspan(at.offset), at)) {
    const uint64_t bytes = drive::record_bytes(header->operation_bytes, header->value_bytes);
    if (content.substr(at.offset, bytes).find("the new bytes") != std::string::npos) {
      tests::zero_in_file(disk, path, at.offset, drive::kRecordHeaderBytes);
      ++damaged;
    }
    at.offset += static_cast<uint32_t>(bytes);
  }
  ASSERT_EQ(damaged, kKeys);
  expect_no_loss(Outcome(disk), model);
}

TEST_F(SalvageCase, NoReadErrorInTheLastRecordsIsSilent) {
  Disk disk = small_disk();
  {
    const Disk running = small_disk();
    Served served({running.get()}, seed);
    ASSERT_TRUE(served.makes_bucket());
    model["last"] = tests::random_text(seed, 100'000);
    ASSERT_TRUE(served.put("last", *model["last"]).ok());
    disk = disk_as_it_is(*running);
  }
  replace_content(*disk, "/d0/index/head", drive::encode_log_head({}));
  fault::FaultyFileSystem faulty(*disk);
  // Two errors: the read fails, and then its first page.
  for (const uint64_t times : {uint64_t{2}, fault::kForever}) {
    for (uint64_t skip = 0; skip < 200; ++skip) {
      SCOPED_TRACE(fmt::format("{} errors after {} reads", times, skip));
      const fault::FaultRule rule{.operation = fault::Operation::kRead,
                                  .path_contains = "000001.seg",
                                  .skip = skip,
                                  .times = times};
      ASSERT_TRUE(faulty.set_plan({.rules = {rule}}).ok());
      const Outcome outcome(faulty);
      ASSERT_TRUE(outcome.salvaged.ok()) << outcome.salvaged.error().to_string();
      count_listed_differences(outcome, model);
      if (faulty.rule_hits().front() == 0) break;
    }
  }
}

TEST_F(SalvageCase, AReadErrorThatIsNoDamageEndsIt) {
  const Disk disk = used_drive(model, seed, Ending::kStopped);
  fault::FaultyFileSystem faulty(*disk);
  for (const char* const part : {"CURRENT", "MANIFEST", ".sst", ".seg"}) {
    const fault::FaultRule rule{.operation = fault::Operation::kRead,
                                .path_contains = part,
                                .code = Code::kPermissionDenied};
    ASSERT_TRUE(faulty.set_plan({.rules = {rule}}).ok());
    const Outcome outcome(faulty);
    EXPECT_FALSE(outcome.salvaged.ok()) << part;
    EXPECT_TRUE(outcome.losses.empty()) << part;
  }
}

TEST_F(SalvageCase, AnUnmountOfTheOldDriveIsNoLoss) {
  const Disk disk = used_drive(model, seed, Ending::kStopped);
  fault::FaultyFileSystem faulty(*disk);
  Outcome outcome;
  const auto unmount = [&] { EXPECT_TRUE(disk->rename("/d0", "/away").ok()); };
  EXPECT_TRUE(tests::before_call(faulty, 20, [&] { outcome.run(faulty); }, unmount));
  expect_no_loss(outcome, model);
}

TEST_F(SalvageCase, ALostCurrentVersionSaysThatItHidesTheOlderOnes) {
  const Disk disk = small_disk();
  {
    Served served({disk.get()}, seed);
    ASSERT_TRUE(served.makes_bucket() && served.keeps_versions());
    for (const char* const key : {"one", "two", "two", "whole", "whole"}) {
      ASSERT_TRUE(served.put(key, "bytes").ok());
    }
  }
  tests::with_index(*disk, "/d0", [](drive::Index& index) {
    for (const char* const key : {"one", "two"}) {
      ASSERT_TRUE(
          tests::flip_bit(index, drive::Table::kRows, object::rows::object("bucket", key), 30));
    }
    index.seal();
  });
  std::map<std::string, bool> hides;
  for (const Loss& loss : Outcome(*disk).losses) {
    if (loss.kind != Loss::Kind::kMissing) continue;
    hides[loss.name] = loss.text.find("older versions") != std::string::npos;
  }
  EXPECT_EQ(hides, (std::map<std::string, bool>{{"bucket/one", false}, {"bucket/two", true}}));
}

TEST_F(SalvageCase, ARangeNamesTheKindsThatItSpans) {
  const auto text = [](const std::string& from, const std::string& to) {
    return loss_of_hole({.file = "7.sst", .from = Hole::Bound{from}, .to = Hole::Bound{to}}).text;
  };
  EXPECT_EQ(text(object::rows::bucket("b"), object::rows::object("b", "k")),
            "records from bucket b to object b/k may be missing (some buckets, all soft-deleted "
            "versions, all events, all parked events, "
            "all account records, all blocks, all notes, some objects); "
            "their names were in index/7.sst");
  EXPECT_EQ(text(object::rows::object("b", "a"), object::rows::object("b", "k")),
            "records from object b/a to object b/k may be missing; their names were in "
            "index/7.sst");
  EXPECT_EQ(text(queues::row_name(queues::RowKind::kBody, "q", "1"),
                 queues::row_name(queues::RowKind::kBody, "q", "9")),
            "records of the kind queue message, all named q, may be missing; their names were in "
            "index/7.sst");
}

}  // namespace
}  // namespace strata::salvage
