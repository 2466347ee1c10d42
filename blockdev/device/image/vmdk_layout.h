// Field offsets and flags of a VMDK's header, and its stream markers.
#pragma once

#include "blockdev/device/image/disk_image.h"

namespace strata::image::vmdk {

inline constexpr uint32_t kMagic = 0x564d444b;  // "KDMV" in the file
// The start of a descriptor file, which only names the files that hold the disk.
inline constexpr std::string_view kDescriptorMagic = "# Disk DescriptorFile";
inline constexpr size_t kHeaderBytes = 512;
inline constexpr size_t kVersionAt = 4;
inline constexpr size_t kFlagsAt = 8;
inline constexpr size_t kCapacityAt = 12;  // in sectors, like all offsets and lengths
inline constexpr size_t kGrainAt = 20;
inline constexpr size_t kDescriptorOffsetAt = 28;
inline constexpr size_t kDescriptorLengthAt = 36;
inline constexpr size_t kTableEntriesAt = 44;
inline constexpr size_t kDirectoryOffsetAt = 56;
inline constexpr size_t kOverheadAt = 64;
inline constexpr size_t kLineEndsAt = 73;
inline constexpr size_t kCompressionAt = 77;

inline constexpr uint32_t kFlagLineEnds = 1;
inline constexpr uint32_t kFlagCompressed = 1U << 16;
inline constexpr uint32_t kFlagMarkers = 1U << 17;
inline constexpr uint16_t kDeflate = 1;
inline constexpr uint64_t kDirectoryAtEnd = UINT64_MAX;

inline constexpr uint32_t kTableEntries = 512;
// A compressed grain's marker holds its first sector and its length. Other markers fill a sector.
inline constexpr size_t kGrainMarkerBytes = 12;
inline constexpr uint32_t kEndMarker = 0;
inline constexpr uint32_t kTableMarker = 1;
inline constexpr uint32_t kDirectoryMarker = 2;
inline constexpr uint32_t kFooterMarker = 3;

}  // namespace strata::image::vmdk
