// Applies long names and pax records to the entry that follows them.
#include "objstore/api/s3/minio/tar_files.h"

#include "common/base/bytes.h"
#include "common/base/codec/tar_header.h"
#include "common/base/strings.h"
#include "common/base/zeros.h"

namespace strata::s3 {
namespace {

namespace tar = codec::tar;

constexpr size_t kPaxRecordsMax = 256;
constexpr size_t kTarExtensionBytesMax = 64 * kKiB;

Result<std::string_view> take_tar_blocks(std::string_view& archive, uint64_t bytes) {
  if (bytes > archive.size()) return tar::bad_tar("it is cut short");
  const std::string_view taken = archive.substr(0, bytes);
  archive.remove_prefix(std::min<uint64_t>(archive.size(), round_up(bytes, tar::kTarBlockBytes)));
  return taken;
}

Status read_tar_extension(char kind, std::string_view text, TarFile& file) {
  if (text.size() > kTarExtensionBytesMax) return tar::bad_tar("a header is too long");
  if (kind == 'L') file.pax["path"] = tar::up_to_zero(text);
  while (kind == 'x' && !text.empty()) {
    TRY_ASSIGN(const tar::PaxRecord record, tar::take_pax_record(text));
    file.pax[record.first] = record.second;
    if (file.pax.size() > kPaxRecordsMax) return tar::bad_tar("a header has too many records");
  }
  return {};
}

}  // namespace

Result<std::optional<TarFile>> take_tar_file(std::string_view& archive) {
  TarFile file;
  while (!archive.empty()) {
    TRY_ASSIGN(const std::string_view header, take_tar_blocks(archive, tar::kTarBlockBytes));
    if (is_zero(as_bytes(header))) break;
    TRY(tar::check_header(header));
    const char kind = header[tar::kKindAt];
    if (kind == 'S' || file.pax.contains("GNU.sparse.realsize") ||
        file.pax.contains("GNU.sparse.size")) {
      return Error(Code::kUnsupported, "the tar archive has a sparse file");
    }
    TRY_ASSIGN(const uint64_t size, tar::number_in(header.substr(tar::kSizeAt, tar::kNumberBytes)));
    TRY_ASSIGN(file.content, take_tar_blocks(archive, size));
    if (is_one_of(kind, std::string_view("xLKg"))) {
      TRY(read_tar_extension(kind, file.content, file));
      continue;
    }
    if (file.pax.contains("size") && file.pax["size"] != std::to_string(size)) {
      return tar::bad_tar("a file has two sizes");
    }
    file.path = file.pax.contains("path") ? std::string(file.pax["path"]) : tar::path_in(header);
    file.is_folder = kind == '5' || file.path.ends_with('/');
    file.is_special = kind != '\0' && !is_one_of(kind, std::string_view("057"));
    return std::optional(std::move(file));
  }
  if (!file.pax.empty()) return tar::bad_tar("it ends between the headers of a file");
  return std::optional<TarFile>();
}

}  // namespace strata::s3
