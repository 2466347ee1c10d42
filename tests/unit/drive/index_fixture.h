// An index on a small simulated disk whose calls can be made to fail.
#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "common/base/log.h"
#include "objstore/store/local/drive/index.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/damage.h"

namespace strata::drive {

class IndexFixture : public ::testing::Test {
 protected:
  static constexpr uint64_t kDiskBytes = 64 * kMiB;  // segments and table files of 256 KiB
  static constexpr const char* kFolder = "/index";

  void SetUp() override {
    log::start(log::Level::kOff, log::Format::kHuman);
    ASSERT_TRUE(io::create_directories(disk_, kFolder).ok());
    ASSERT_TRUE(open().ok());
  }
  void TearDown() override { log::start(log::Level::kWarning, log::Format::kHuman); }

  // Without stop() before, as after a kill. Nothing is cached afterwards.
  Status open() {
    index_.reset();
    cache_.emplace(kMiB);
    TRY_ASSIGN(index_, Index::open(faulty_, kFolder, *cache_, [](const Error&) {}));
    return {};
  }
  void stop() {
    index_->seal();
    index_.reset();
  }
  void expect_damaged() {
    const Status opened = open();
    ASSERT_FALSE(opened.ok());
    EXPECT_EQ(opened.error().reason, kReasonIndexDamaged) << opened.error().to_string();
  }

  static Status here(const std::function<Status()>& work) { return work(); }
  static std::string key(size_t number) { return fmt::format("key{:013}", number); }
  static std::string path(uint32_t segment) {
    return io::join_path(kFolder, segment_name(segment));
  }
  void put(Table table, std::string_view name, std::string_view value) {
    Batch batch = index_->batch();
    batch.put(table, name, value);
    ASSERT_TRUE(index_->write(batch, true).ok());
  }
  std::string get(Table table, std::string_view name) {
    const auto found = index_->get(table, name, Tier::kDisk);
    return found.ok() ? found->value : "error";
  }
  // Where the newest segment's records end.
  uint64_t end() { return index_->segments().value().back().bytes; }
  Result<size_t> count(Table table, Index::Keep keep = Index::Keep::kCache) {
    size_t keys = 0;
    Cursor walk = index_->cursor(table, keep);
    for (walk.seek(""); walk.valid(); walk.next()) ++keys;
    TRY(walk.status());
    return keys;
  }

  io::MemoryFileSystem disk_{{.capacity_bytes = kDiskBytes}};
  fault::FaultyFileSystem faulty_{disk_};
  std::optional<IndexCache> cache_;
  std::unique_ptr<Index> index_;
};

}  // namespace strata::drive
