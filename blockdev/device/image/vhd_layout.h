// Field offsets, constants and the checksum of a VHD's footer and dynamic header.
#pragma once

#include <string_view>

#include "blockdev/device/image/disk_image.h"

namespace strata::image::vhd {

inline constexpr std::string_view kFooterCookie = "conectix";
inline constexpr std::string_view kHeaderCookie = "cxsparse";
inline constexpr uint32_t kVersion = 0x00010000;
inline constexpr uint64_t kNowhere = UINT64_MAX;
inline constexpr uint32_t kNoBlock = UINT32_MAX;  // in the table of blocks
inline constexpr uint32_t kFixed = 2;
inline constexpr uint32_t kDynamic = 3;

inline constexpr size_t kFooterBytes = 512;
// In the footer.
inline constexpr size_t kFeaturesAt = 8;
inline constexpr size_t kVersionAt = 12;
inline constexpr size_t kHeaderOffsetAt = 16;
inline constexpr size_t kTimeAt = 24;
inline constexpr size_t kCreatorAt = 28;
inline constexpr size_t kFirstSizeAt = 40;
inline constexpr size_t kSizeAt = 48;
inline constexpr size_t kGeometryAt = 56;
inline constexpr size_t kTypeAt = 60;
inline constexpr size_t kFooterSumAt = 64;
inline constexpr size_t kIdAt = 68;
inline constexpr size_t kIdBytes = 16;

inline constexpr size_t kHeaderBytes = 1024;
// In the dynamic header.
inline constexpr size_t kTableOffsetAt = 16;
inline constexpr size_t kHeaderVersionAt = 24;
inline constexpr size_t kEntriesAt = 28;
inline constexpr size_t kBlockSizeAt = 32;
inline constexpr size_t kHeaderSumAt = 36;

// The complement of the sum of all bytes but those of the sum itself.
[[nodiscard]] inline uint32_t checksum(Bytes bytes, size_t sum_at) noexcept {
  uint32_t sum = 0;
  for (size_t i = 0; i < bytes.size(); ++i) {
    if (i < sum_at || i >= sum_at + 4) sum += std::to_integer<uint32_t>(bytes[i]);
  }
  return ~sum;
}

}  // namespace strata::image::vhd
