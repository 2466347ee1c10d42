#include "blockdev/device/layers/sector_layer.h"

#include <gtest/gtest.h>

#include <vector>

namespace strata::layers {
namespace {

// Answers block status with the extents that the request came with.
struct PreparedStatusQueue final : device::BlockQueue {
  void submit(device::IoRequest& request) noexcept override {
    request.extent_count = request.extents.size();
    request.complete(request, 0);
  }
};

// The lengths of extents, negative for holes.
using SignedLengths = std::vector<int64_t>;

SignedLengths in_whole_sectors(const SignedLengths& below) {
  std::vector<device::Extent> extents;
  device::IoRequest request;
  for (const int64_t length : below) {
    const bool hole = length < 0;
    extents.push_back({static_cast<uint64_t>(hole ? -length : length), hole, hole});
    request.length += extents.back().length;
  }
  request.op = device::Op::kBlockStatus;
  request.extents = extents;
  request.complete = [](device::IoRequest&, int32_t error) noexcept { EXPECT_EQ(error, 0); };
  PreparedStatusQueue disk;
  const auto own_ring = ring::Ring::create({}).value();
  SectorLayer(4096).open(disk, *own_ring)->submit(request);
  SignedLengths out;
  for (const device::Extent& one : request.extents.first(request.extent_count)) {
    out.push_back(static_cast<int64_t>(one.length) * (one.zero ? -1 : 1));
  }
  return out;
}

TEST(SectorLayer, block_status_has_whole_sectors_and_hides_no_data) {
  EXPECT_EQ(in_whole_sectors({-8192, 4096}), (SignedLengths{-8192, 4096}));
  EXPECT_EQ(in_whole_sectors({-5120, 3072}), (SignedLengths{-4096}));
  EXPECT_EQ(in_whole_sectors({-1024, 1024, -6144}), (SignedLengths{4096}));
  EXPECT_EQ(in_whole_sectors({4096, -1024, 3072}), (SignedLengths{4096}));
}

}  // namespace
}  // namespace strata::layers
