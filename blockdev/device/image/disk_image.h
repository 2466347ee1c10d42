// Interfaces for reading and writing disk image files: raw, VHD and VMDK.
//
// Reading is random access. Writing is sequential, so an image can be streamed as it is produced.
// Thread rule: one thread at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/codec/json_codec.h"
#include "common/base/random.h"
#include "common/base/result.h"

namespace strata::image {

enum class Format : uint8_t { kRaw, kVhd, kVmdk };
JSON_NAMES(Format, "RAW", "VHD", "VMDK")
// Parses "raw", "vhd" or "vmdk", ignoring case; nullopt for any other name.
[[nodiscard]] std::optional<Format> format_of(std::string_view name);
[[nodiscard]] std::string_view format_name(Format format) noexcept;

inline constexpr uint64_t kSectorBytes = 512;
// The unit in which images are written; also the chunk size of volumes and snapshots.
inline constexpr uint64_t kPieceBytes = 512 * kKiB;
inline constexpr uint64_t kDiskBytesMax = 64 * kTiB;
// Limit on an image's allocation table, which is held in memory.
inline constexpr uint64_t kTableEntriesMax = 4 * kMiB;

// Random access to an image file, wherever it is stored.
class ImageFile {
 public:
  virtual ~ImageFile() = default;
  [[nodiscard]] virtual uint64_t size_bytes() const = 0;
  // Fills `to`, which lies within the size.
  [[nodiscard]] virtual Status read(uint64_t offset, MutableBytes to) = 0;
  // Skips a hole: there are only zeroes from `offset`, which lies within the size, to the result.
  [[nodiscard]] virtual uint64_t next_data(uint64_t offset) const { return offset; }
};

// The disk in an image.
class DiskImage {
 public:
  virtual ~DiskImage() = default;
  // A multiple of a sector.
  [[nodiscard]] virtual uint64_t disk_bytes() const = 0;
  // Fills `to` with whole sectors, which must lie within the disk. False: the range is all zeroes,
  // and `to` is untouched. kCorrupt if the image is damaged there.
  [[nodiscard]] virtual Result<bool> read(uint64_t offset, MutableBytes to) = 0;
  // Skips what the image does not store: there are only zeroes from `offset`, which lies within the
  // disk, to the result. That may lie past the disk's end.
  [[nodiscard]] virtual uint64_t next_data(uint64_t offset) const { return offset; }
};

// Detects the format by its magic bytes; raw if there are none. A truncated fixed VHD has lost its
// only signature, so a name that ends in ".vhd" counts as one. kUnsupported for other formats,
// archives and compressed files.
[[nodiscard]] Result<Format> detect_format(ImageFile& file, std::string_view name);

// `file` must outlive the result. kCorrupt if it is not a valid image of that format; kUnsupported
// if it needs other files or is an unsupported variant.
[[nodiscard]] Result<std::unique_ptr<DiskImage>> open_image(Format format, ImageFile& file);

// The source disk from which an image is written.
class DiskContent {
 public:
  virtual ~DiskContent() = default;
  [[nodiscard]] virtual uint64_t disk_bytes() const = 0;
  // Whether the piece at that index has non-zero data. The result must not change between calls.
  [[nodiscard]] virtual bool has(uint64_t piece) const = 0;
  [[nodiscard]] virtual Status read(uint64_t piece, MutableBytes to) = 0;
};

// An image that is being written.
class ImageWriter {
 public:
  virtual ~ImageWriter() = default;
  // The next bytes of the file, valid until the next call; empty at its end.
  [[nodiscard]] virtual Result<Bytes> next() = 0;
  // Size of the whole file, if known in advance.
  [[nodiscard]] virtual std::optional<uint64_t> size_bytes() const = 0;
};

// disk outlives the writer. random: for the unique id of a VHD. kTooLarge for more than the format
// can hold.
[[nodiscard]] Result<std::unique_ptr<ImageWriter>> write_image(Format format, DiskContent& disk,
                                                               RandomSource& random);

}  // namespace strata::image
