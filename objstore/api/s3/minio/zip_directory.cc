// Reads the end records, the central directory and local headers.
#include "objstore/api/s3/minio/zip_directory.h"

#include <algorithm>

#include "common/base/field_reader.h"

namespace strata::s3 {
namespace {

constexpr size_t kZipEndBytes = 22;
constexpr size_t kZip64LocatorBytes = 20;
constexpr uint64_t kInZip64 = 0xffff'ffff;  // the real value is in a zip64 record

void read_zip64_sizes(FieldReader extras, ZipFile& file) {
  while (!extras.rest().empty()) {
    const bool is_zip64 = extras.little<uint16_t>() == 1;
    FieldReader field{extras.bytes(extras.little<uint16_t>())};
    for (uint64_t* const value : {&file.size_bytes, &file.packed_bytes, &file.header_offset}) {
      if (is_zip64 && *value == kInZip64) *value = field.little<uint64_t>();
    }
  }
}

Result<ZipFile> take_zip_entry(FieldReader& in) {
  ZipFile file;
  if (!in.bytes(8).starts_with("PK\1\2")) return bad_zip();
  const bool encrypted = (in.little<uint16_t>() & 1) != 0;
  const uint64_t method = in.little<uint16_t>();
  if (!encrypted && method == 0) file.method = ZipMethod::kStored;
  if (!encrypted && method == 8) file.method = ZipMethod::kDeflated;
  in.bytes(4);  // time and date
  file.crc32 = in.little<uint32_t>();
  file.packed_bytes = in.little<uint32_t>();
  file.size_bytes = in.little<uint32_t>();
  const uint64_t name_bytes = in.little<uint16_t>();
  const uint64_t extra_bytes = in.little<uint16_t>();
  const uint64_t comment_bytes = in.little<uint16_t>();
  in.bytes(8);  // disk and attributes
  file.header_offset = in.little<uint32_t>();
  file.name = in.bytes(name_bytes);
  read_zip64_sizes(FieldReader(in.bytes(extra_bytes)), file);
  in.bytes(comment_bytes);
  if (!in.ok()) return bad_zip();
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
  FieldReader in{tail.substr(end)};
  in.bytes(zip64 ? 40 : 12);  // disks and counts
  ZipExtent directory;
  directory.length = zip64 ? in.little<uint64_t>() : in.little<uint32_t>();
  directory.offset = zip64 ? in.little<uint64_t>() : in.little<uint32_t>();
  if (!in.ok()) return bad_zip();
  if (directory.length > kZipDirectoryBytesMax) {
    return Error(Code::kInvalidArgument, "The directory of the zip archive has more than 16 MiB.");
  }
  return directory;
}

Result<std::vector<ZipFile>> read_zip_directory(std::string_view directory) {
  std::vector<ZipFile> files;
  for (FieldReader in{directory}; !in.rest().empty();) {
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
  FieldReader in{header.substr(kZipLocalHeaderBytes - 4)};
  const uint64_t name_bytes = in.little<uint16_t>();
  return ZipExtent{file.header_offset + kZipLocalHeaderBytes + name_bytes + in.little<uint16_t>(),
                   file.packed_bytes};
}

}  // namespace strata::s3
