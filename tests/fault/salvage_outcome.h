// For tests of the salvage: used drives, and a comparison of the new drive with what was written.
#pragma once

#include <fmt/format.h>

#include "objstore/object/records/row_keys.h"
#include "objstore/services/salvage/salvage.h"
#include "objstore/store/local/drive/log_head.h"
#include "tests/fault/known_store.h"
#include "tests/support/damage.h"
#include "tests/support/format1_index.h"
#include "tests/support/index_access.h"
#include "tests/support/object_fixture.h"
#include "tests/support/seeds.h"

namespace strata::salvage {

using Disk = std::unique_ptr<io::MemoryFileSystem>;
// Absent: deleted.
using Model = std::map<std::string, std::optional<std::string>>;

// A small disk has small segments and tables.
inline Disk small_disk() {
  return std::make_unique<io::MemoryFileSystem>(io::MemoryDiskOptions{.capacity_bytes = 64 * kMiB});
}

inline Disk disk_as_it_is(const io::MemoryFileSystem& disk) {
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
  bool keeps_versions() {
    return drives.run(objects_->set_versioning("bucket", object::Versioning::kEnabled)).ok();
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

inline void change_objects(Served& served, Model& model, SeededRandom& random, int changes) {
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

inline void clean_first_segments(io::FileSystem& disk) {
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
inline void note_end_in_head(io::FileSystem& disk) {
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
inline Disk used_drive(Model& model, uint64_t seed, Ending ending) {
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
inline size_t count_listed_differences(const Outcome& outcome, const Model& model) {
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

class Salvage : public ::testing::Test {
 protected:
  const uint64_t seed = tests::test_seed();
  const ::testing::ScopedTrace trace{__FILE__, __LINE__, fmt::format("STRATA_TEST_SEED={}", seed)};
  Model model;
};

}  // namespace strata::salvage
