// A store on drives in memory, any of which can be absent from a start or fail at a chosen write.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>

#include "objstore/store/local/drive/committer.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/index_access.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {

class FailingDrives {
 public:
  using Numbers = std::vector<size_t>;

  FailingDrives(size_t drives, uint32_t replicas)
      : fixture(std::vector<io::FileSystem*>(drives), replicas), memory_(drives) {
    for (io::MemoryFileSystem& disk : memory_) faulty_.emplace_back(disk);
    // A reserve grows in the background, and a whole one adds a write of zeros to a drive's log.
    // Without one, that write is always made, so a count of writes always means the same point.
    fixture.reserve_file_bytes = 0;
  }
  ~FailingDrives() { fixture.stop(); }

  void fail_log_writes(size_t number, uint64_t skip) {
    const fault::FaultRule rule{
        .operation = fault::Operation::kWrite, .path_contains = ".seg", .skip = skip};
    EXPECT_TRUE(faulty_[number].set_plan({.rules = {rule}}).ok());
  }
  // Stops the store. Its next start is given these drives, and none of them fails.
  void attach(const Numbers& present) {
    stop();
    std::ranges::fill(fixture.disks(), nullptr);
    for (const size_t i : present) fixture.disks()[i] = &faulty_[i];
  }
  // The first of the failing drives makes `skip` writes before it fails, the others none.
  bool starts(const Numbers& present, const Numbers& failing = {}, uint64_t skip = 0) {
    attach(present);
    for (const size_t i : failing) fail_log_writes(i, i == failing.front() ? skip : 0);
    return fixture.start().ok();
  }
  // While the store serves.
  Status bring_back(size_t number) {
    faulty_[number].clear_plan();
    return fixture.store().return_drive({&faulty_[number], folder(number)});
  }
  fault::FaultyFileSystem& disk(size_t number) { return faulty_[number]; }
  std::unique_ptr<io::MemoryFileSystem> copy_of(size_t number, RandomSource& random) {
    return memory_[number].crash_copy(random, {.survival = io::Survival::kEverything});
  }
  bool serves(const std::string& key) { return fixture.get(key).value().has_value(); }
  // As after a long time: a drive that has missed a change can only be compared in full.
  void trim_log(size_t number) {
    stop();
    const drive::RecordSeed seed = seed_of(number);
    tests::with_index(memory_[number], folder(number), [&](drive::Index& index) {
      const uint64_t last =
          *drive::decode_log_key(tests::keys_of(index, drive::Table::kLog).back());
      const std::string stored =
          index.get(drive::Table::kMeta, drive::kLogStartName, drive::Tier::kDisk)->value;
      if (!stored.empty() && *drive::decode_number(seed, drive::kLogStartName, stored) >= last)
        return;
      drive::Batch batch = index.batch();
      batch.put(drive::Table::kMeta, drive::kLogStartName,
                drive::encode_number(seed, drive::kLogStartName, last - 1));
      index.write(batch, true).value();
    });
  }
  // What a salvage makes of a drive if it cannot rule out a loss.
  void salvage(size_t number) {
    stop();
    const drive::RecordSeed seed = seed_of(number);
    tests::with_index(memory_[number], folder(number), [&](drive::Index& index) {
      const uint64_t last =
          *drive::decode_log_key(tests::keys_of(index, drive::Table::kLog).back());
      drive::Batch batch = index.batch();
      batch.put(drive::Table::kMeta, drive::kFillingName, "1");
      batch.put(drive::Table::kMeta, drive::kLogStartName,
                drive::encode_number(seed, drive::kLogStartName, last));
      index.write(batch, true).value();
    });
  }
  // From the next start on.
  void accept_loss(size_t number) {
    fixture.accept_loss.push_back(
        drive::read_identity(memory_[number], folder(number))->drive.to_hex());
  }
  std::vector<std::string> rows_of(size_t number) {
    stop();
    std::vector<std::string> keys;
    tests::with_index(memory_[number], folder(number), [&](drive::Index& index) {
      keys = tests::keys_of(index, drive::Table::kRows);
    });
    return keys;
  }
  std::map<std::string, std::string> values_of(size_t number) {
    stop();
    std::map<std::string, std::string> values;
    tests::with_index(memory_[number], folder(number), [&](drive::Index& index) {
      drive::Cursor row = index.cursor(drive::Table::kRows);
      for (row.seek(""); row.valid(); row.next()) {
        values.emplace(row.key(),
                       drive::decode_row(seed_of(number), row.key(), row.value())->value);
      }
    });
    return values;
  }

  tests::ReplicaFixture fixture;

 private:
  static std::string folder(size_t number) { return "/d" + std::to_string(number); }
  drive::RecordSeed seed_of(size_t number) {
    return drive::RecordSeed::of_cluster(
        drive::read_identity(memory_[number], folder(number))->cluster);
  }
  void stop() {
    fixture.stop();
    for (fault::FaultyFileSystem& disk : faulty_) disk.clear_plan();
  }

  std::deque<io::MemoryFileSystem> memory_;
  std::deque<fault::FaultyFileSystem> faulty_;
};

}  // namespace strata::store::local
