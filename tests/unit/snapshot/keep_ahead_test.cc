// What spares writers a wait while a snapshot is made, and after it: chunks that are kept whole
// before a write asks for it, and marks that are made together.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstring>
#include <thread>

#include "blockdev/device/memory/memory_device.h"
#include "blockdev/volume/snapshot/copy_set.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/snapshot_fixture.h"

namespace strata::snapshot {
namespace {

constexpr uint64_t kKeptSize = 3 * repository::kChunkBytes;
constexpr uint64_t kKeptBlock = CopySet::kBlockBytes;

TEST(KeepAhead, keeps_all_of_a_chunk_that_is_written_to_again) {
  io::MemoryFileSystem files;
  const auto device = device::MemoryDevice::create(kKeptSize).value();
  testing::BlockIo io(*device);
  const auto fill = [&](uint64_t offset, uint64_t length, uint8_t value) {
    testing::AlignedBuffer data(length);
    std::memset(data.bytes().data(), value, length);
    ASSERT_EQ(io.write(offset, data.bytes()), 0);
  };
  fill(0, kKeptSize, 1);
  CopySet copies(files, "preserved");
  ASSERT_TRUE(copies.begin(nullptr, kKeptSize).ok());
  const auto image = BlockingIo::open(*device).value();
  const auto overwrite = [&](uint64_t offset) {
    const CopySet::Plan plan = copies.plan(offset, kKeptBlock);
    EXPECT_EQ(plan.keep, CopySet::Keep::kBlocks);
    copies.keep_blocks({plan.run}, *image);
    fill(offset, kKeptBlock, 2);
  };
  overwrite(0);
  overwrite(5 * kKeptBlock);
  overwrite(repository::kChunkBytes);  // once: not worth a second copy

  std::thread keeper([&] {
    const auto own = BlockingIo::open(*device).value();
    copies.keep_ahead(*own);
  });
  while (copies.plan(9 * kKeptBlock, kKeptBlock).keep != CopySet::Keep::kNothing) {
    std::this_thread::yield();
  }
  EXPECT_EQ(copies.plan(repository::kChunkBytes + kKeptBlock, kKeptBlock).keep,
            CopySet::Keep::kBlocks);
  copies.end_keeping_ahead();
  keeper.join();
  fill(9 * kKeptBlock, kKeptBlock, 3);

  auto buffer = ChunkBuffer::create().value();
  const ByteVector wanted(repository::kChunkBytes, std::byte{1});
  size_t count = 0;
  for (auto chunk = copies.next(*image, buffer.bytes()).value(); chunk;
       chunk = copies.next(*image, buffer.bytes()).value()) {
    EXPECT_TRUE(std::ranges::equal(buffer.bytes(), wanted)) << "chunk " << *chunk;
    ++count;
  }
  EXPECT_EQ(count, 3U);
  copies.end();
}

// Everything that is marked is read by the next snapshot, and only what changed is stored.
TEST(KeepAhead, marks_neighbours_together_once_many_have_changed) {
  testing::SnapshotFixture ground;
  constexpr uint64_t kChunks = kRegionChunks + 2;
  ASSERT_TRUE(ground.catalog().create("db", kChunks * repository::kChunkBytes).ok());
  const auto write_to = [&](uint64_t chunks_written, uint8_t value) {
    const auto lease = ground.catalog().lease("db").value();
    testing::BlockIo io(lease->device());
    testing::AlignedBuffer data(4096);
    std::memset(data.bytes().data(), value, 4096);
    for (uint64_t chunk = 0; chunk < chunks_written; ++chunk) {
      ASSERT_EQ(io.write(chunk * repository::kChunkBytes, data.bytes()), 0);
    }
  };
  const auto bytes_read = [&](const std::string& snapshot) {
    const auto job = ground.service().create("db", snapshot, "own", 0);
    EXPECT_TRUE(ground.finish(job).ok());
    return ground.service().jobs().show(*job)->total_bytes;
  };
  write_to(kChunks, 1);
  EXPECT_EQ(bytes_read("s0"), kChunks * repository::kChunkBytes);
  write_to(kRegionMarkedMin, 2);
  EXPECT_EQ(bytes_read("s1"), kRegionMarkedMin * repository::kChunkBytes);
  write_to(kRegionMarkedMin + 1, 3);
  EXPECT_EQ(bytes_read("s2"), kRegionChunks * repository::kChunkBytes);
  EXPECT_EQ(ground.service().diff("s1", "s2", "own")->front().length,
            (kRegionMarkedMin + 1) * repository::kChunkBytes);
  EXPECT_TRUE(ground.snapshot_bytes("s2") == ground.volume_bytes("db"));
}

}  // namespace
}  // namespace strata::snapshot
