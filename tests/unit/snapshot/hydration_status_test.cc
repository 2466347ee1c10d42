// Block status of a restored volume, asked for while its chunks arrive.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>

#include "tests/support/snapshot_fixture.h"

namespace strata::snapshot {
namespace {

using repository::kChunkBytes;
using testing::AlignedBuffer;
using testing::BlockIo;

constexpr uint64_t kRestoredChunks = 128;
constexpr uint64_t kRestoredSize = kRestoredChunks * kChunkBytes;

class HydrationStatus : public ::testing::Test, protected testing::SnapshotFixture {
 protected:
  HydrationStatus() {
    EXPECT_TRUE(catalog().create("db", kRestoredSize).ok());
    {
      const auto lease = catalog().lease("db").value();
      BlockIo io(lease->device());
      AlignedBuffer data(8192);
      std::ranges::fill(data.bytes(), std::byte{1});
      for (uint64_t at = 0; at < kRestoredSize; at += kChunkBytes) {
        EXPECT_EQ(io.write(at, data.bytes()), 0);
      }
    }
    EXPECT_TRUE(snapshot("db", "s1").ok());
    EXPECT_TRUE(service().restore("s1", "own", "copy").ok());
  }

  static device::Extent first_extent(BlockIo& io, uint64_t offset) {
    std::array<device::Extent, 1> extents;
    BlockIo::Pending request;
    request.op = device::Op::kBlockStatus;
    request.offset = offset;
    request.length = kRestoredSize - offset;
    request.extents = extents;
    EXPECT_EQ(io.run(request), 0);
    return extents.front();
  }
};

TEST_F(HydrationStatus, a_chunk_that_arrives_during_the_request_is_data_of_a_valid_length) {
  const auto lease = catalog().lease("copy").value();
  BlockIo io(lease->device());
  AlignedBuffer block(4096);
  const Deadline deadline = Deadline::after(std::chrono::minutes(4));
  for (uint64_t chunk = 0; chunk + 1 < kRestoredChunks; ++chunk) {
    const uint64_t offset = chunk * kChunkBytes + chunk % 2 * 4096;
    BlockIo::Pending read;
    read.offset = offset;
    read.buffer = block.bytes();
    io.start(read);
    // All the rest is one extent until the read has fetched this chunk.
    device::Extent extent = first_extent(io, offset);
    while (extent.length == kRestoredSize - offset &&
           !deadline.passed(std::chrono::steady_clock::now())) {
      extent = first_extent(io, offset);
    }
    io.wait(read);
    ASSERT_EQ(read.error, 0);
    ASSERT_FALSE(extent.zero) << "chunk " << chunk;
    ASSERT_GT(extent.length, 0U) << "chunk " << chunk;
    ASSERT_LE(extent.length, (chunk + 1) * kChunkBytes - offset) << "chunk " << chunk;
  }
}

}  // namespace
}  // namespace strata::snapshot
