// The descriptor of a VMDK: the text that names its extents and its parent.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::image {

inline constexpr size_t kVmdkDescriptorBytesMax = kMiB;
// 8 TiB in the usual extents of 2 GiB.
inline constexpr size_t kVmdkExtentsMax = 4096;
inline constexpr uint32_t kVmdkNoParent = UINT32_MAX;

struct VmdkExtent {
  enum class Kind : uint8_t { kFlat, kSparse, kSeSparse };
  Kind kind = Kind::kFlat;
  uint64_t sectors = 0;
  std::string file;
  uint64_t first_sector = 0;  // in the file, of a flat extent
  bool operator==(const VmdkExtent&) const = default;
};

struct VmdkDescriptor {
  uint32_t id = 0;                     // the CID, which changes when the disk is written to
  uint32_t parent_id = kVmdkNoParent;  // the parent's CID when this disk was made from it
  std::string parent;                  // the parent's file; empty: none
  std::vector<VmdkExtent> extents;     // at least one
  bool operator==(const VmdkDescriptor&) const = default;
};

// Whether a file that begins so is a descriptor: a version line follows any comments.
[[nodiscard]] bool begins_vmdk_descriptor(std::string_view head);

// The text ends at its first zero byte. kCorrupt for a malformed one; kUnsupported for extents that
// are not files, such as devices; kTooLarge beyond the limits.
[[nodiscard]] Result<VmdkDescriptor> parse_vmdk_descriptor(std::string_view text);

// A descriptor that has only these fields. No name may hold a quote or a line end.
[[nodiscard]] std::string write_vmdk_descriptor(const VmdkDescriptor& descriptor);

}  // namespace strata::image
