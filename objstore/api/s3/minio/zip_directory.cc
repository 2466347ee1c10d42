// Reads the end records, the central directory and local headers.
#include "objstore/api/s3/minio/zip_directory.h"

#include <algorithm>

#include "objstore/api/s3/minio/little_endian.h"

namespace strata::s3 {
namespace {

constexpr size_t kZipEndBytes = 22;
constexpr size_t kZip64LocatorBytes = 20;
constexpr uint64_t kInZip64 = 0xffff'ffff;  // the real value is in a zip64 record

void read_zip64_sizes(LittleEndianReader extras, ZipFile& file) {
  while (!extras.rest.empty()) {
    const bool is_zip64 = extras.number(2) == 1;
    LittleEndianReader field{extras.text(extras.number(2))};
    for (uint64_t* const value : {&file.size_bytes, &file.packed_bytes, &file.header_offset}) {
      if (is_zip64 && *value == kInZip64) *value = field.number(8);
    }
  }
}

Result<ZipFile> take_zip_entry(LittleEndianReader& in) {
  ZipFile file;
  if (!in.text(8).starts_with("PK\1\2")) return bad_zip();
  const bool encrypted = (in.number(2) & 1) != 0;
  const uint64_t method = in.number(2);
  if (!encrypted && method == 0) file.method = ZipMethod::kStored;
  if (!encrypted && method == 8) file.method = ZipMethod::kDeflated;
  in.text(4);  // time and date
  file.crc32 = static_cast<uint32_t>(in.number(4));
  file.packed_bytes = in.number(4);
  file.size_bytes = in.number(4);
  const uint64_t name_bytes = in.number(2);
  const uint64_t extra_bytes = in.number(2);
  const uint64_t comment_bytes = in.number(2);
  in.text(8);  // disk and attributes
  file.header_offset = in.number(4);
  file.name = in.text(name_bytes);
  read_zip64_sizes({in.text(extra_bytes)}, file);
  in.text(comment_bytes);
  if (in.cut_short) return bad_zip();
  return file;
}

}  // namespace

Error bad_zip() {
  return {Code::kInvalidArgument, "The object is not a zip archive, or is damaged."};
}

Result<ZipExtent> find_zip_directory(std::string_view tail) {
  if (tail.size() < kZipEndBytes) return bad_zip();
  size_t end = tail.rfind("PK\5\6", tail.size() - kZipEndBytes);
  if (end == std::string_view::npos) return bad_zip();
  const bool zip64 =
      end >= kZip64LocatorBytes && tail.substr(end - kZip64LocatorBytes).starts_with("PK\6\7");
  if (zip64) end = tail.rfind("PK\6\6", end);
  if (end == std::string_view::npos) return bad_zip();
  LittleEndianReader in{tail.substr(end)};
  in.text(zip64 ? 40 : 12);  // disks and counts
  ZipExtent directory;
  directory.length = in.number(zip64 ? 8 : 4);
  directory.offset = in.number(zip64 ? 8 : 4);
  if (in.cut_short) return bad_zip();
  if (directory.length > kZipDirectoryBytesMax) {
    return Error(Code::kInvalidArgument, "The directory of the zip archive has more than 16 MiB.");
  }
  return directory;
}

Result<std::vector<ZipFile>> read_zip_directory(std::string_view directory) {
  std::vector<ZipFile> files;
  for (LittleEndianReader in{directory}; !in.rest.empty();) {
    TRY_ASSIGN(const ZipFile file, take_zip_entry(in));
    if (!file.name.empty() && !file.name.ends_with('/')) files.push_back(file);
  }
  std::ranges::stable_sort(files, {}, &ZipFile::name);
  const auto same_name = [](const ZipFile& a, const ZipFile& b) { return a.name == b.name; };
  files.erase(std::unique(files.begin(), files.end(), same_name), files.end());
  return files;
}

Result<ZipExtent> find_zip_content(const ZipFile& file, std::string_view header) {
  if (header.size() != kZipLocalHeaderBytes || !header.starts_with("PK\3\4")) return bad_zip();
  LittleEndianReader in{header.substr(kZipLocalHeaderBytes - 4)};
  const uint64_t name_bytes = in.number(2);
  return ZipExtent{file.header_offset + kZipLocalHeaderBytes + name_bytes + in.number(2),
                   file.packed_bytes};
}

}  // namespace strata::s3
