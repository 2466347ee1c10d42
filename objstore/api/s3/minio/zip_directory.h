// Parses the directory of a zip archive, with zip64. Does no I/O. Errors are kInvalidArgument.
#pragma once

#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::s3 {

inline constexpr uint64_t kZipTailBytes = 65 * kKiB;  // the end records and the longest comment
inline constexpr uint64_t kZipDirectoryBytesMax = 16 * kMiB;
inline constexpr uint64_t kZipLocalHeaderBytes = 30;

struct ZipExtent {
  uint64_t offset = 0;
  uint64_t length = 0;
};

enum class ZipMethod : uint8_t { kStored, kDeflated, kOther };  // kOther includes encryption

struct ZipFile {
  std::string_view name{};  // a view of the directory
  ZipMethod method = ZipMethod::kOther;
  uint32_t crc32 = 0;
  uint64_t size_bytes = 0;
  uint64_t packed_bytes = 0;
  uint64_t header_offset = 0;
};

[[nodiscard]] Error bad_zip();
// tail: the archive's last kZipTailBytes.
[[nodiscard]] Result<ZipExtent> find_zip_directory(std::string_view tail);
// Sorted by name, each name once, without folders.
[[nodiscard]] Result<std::vector<ZipFile>> read_zip_directory(std::string_view directory);
// header: the kZipLocalHeaderBytes at the file's header_offset.
[[nodiscard]] Result<ZipExtent> find_zip_content(const ZipFile& file, std::string_view header);

}  // namespace strata::s3
