// The table of the formats that are written, and the run of `qemu-img convert`.
#include "blockdev/export/host/image_target.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "blockdev/device/image/image_type.h"
#include "blockdev/device/image/vhd.h"
#include "blockdev/device/image/vmdk_layout.h"
#include "blockdev/export/host/command.h"
#include "blockdev/export/host/local_image.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/runtime/io/posix_file_system.h"

namespace strata::host {
namespace {

struct ExportFormat {
  std::string_view name;
  std::string_view endings;
};
constexpr std::array kExportFormats = {
    ExportFormat{"raw", ".raw"},   ExportFormat{"qcow2", ".qcow2 .qcow2c .qc2"},
    ExportFormat{"vmdk", ".vmdk"}, ExportFormat{"vhd", ".vhd .vpc"},
    ExportFormat{"vhdx", ".vhdx"}, ExportFormat{"vdi", ".vdi"},
    ExportFormat{"qed", ".qed"}};

constexpr std::string_view kPackedEndings =
    ".gz .gzip .xz .zst .zstd .bz2 .lz4 .lz .lzma .lzo .zip .7z .rar .tar .tgz .txz .tzst .tbz "
    ".tbz2 .ova .box .xva .vma";
constexpr std::string_view kUnwrittenEndings =
    ".qcow .hds .parallels .dmg .bochs .cloop .avhd .avhdx .vhds .ovf";

// A VMDK names itself as its extent, and qemu-img knew the file only by its temporary name.
Status name_vmdk_extent(const UnnamedFile& file, const std::string& name) {
  constexpr std::string_view kBeforeName = " SPARSE \"";
  constexpr uint64_t kTextBytesMax = 64 * kKiB;
  io::PosixFileSystem files;
  TRY_ASSIGN(const auto vmdk, files.open(file.path(), {.write = true}));
  ByteVector header(image::vmdk::kHeaderBytes);
  TRY(vmdk->read_at(0, header));
  const auto bytes_at = [&](size_t field) {
    return load_little<uint64_t>(&header[field]) * image::kSectorBytes;
  };
  const uint64_t offset = bytes_at(image::vmdk::kDescriptorOffsetAt);
  ByteVector stored(std::min(bytes_at(image::vmdk::kDescriptorLengthAt), kTextBytesMax));
  TRY(vmdk->read_at(offset, stored));
  std::string text = to_string(stored);
  const size_t found = text.find(kBeforeName);
  if (found == std::string::npos)
    return Error(Code::kIo, "qemu-img wrote a VMDK without an extent");
  const size_t begin = found + kBeforeName.size();
  text.replace(begin, text.find('"', begin) - begin, name);
  text.resize(stored.size());  // most of it is padding
  return vmdk->write_at(offset, as_bytes(text));
}

}  // namespace

std::vector<std::string> export_format_names() {
  std::vector<std::string> out;
  out.reserve(kExportFormats.size());
  for (const ExportFormat& one : kExportFormats) out.emplace_back(one.name);
  return out;
}

Result<std::string> export_format_for(const std::string& path, const std::string& format) {
  if (format != "auto") return format;
  const std::string ending = ascii_lower(std::filesystem::path(path).extension().string());
  for (const ExportFormat& one : kExportFormats) {
    if (has_word(one.endings, ending)) return std::string(one.name);
  }
  const bool packed = has_word(kPackedEndings, ending);
  if (!packed && !has_word(kUnwrittenEndings, ending)) return std::string("raw");
  return Error(
      Code::kInvalidArgument,
      fmt::format("export writes no {} files, only {}; use such an ending and {} the "
                  "file afterwards, or keep the name and give --format",
                  ending, fmt::join(export_format_names(), ", "), packed ? "pack" : "convert"));
}

Status export_image(const ImageExport& wanted, const UnnamedFile& file) {
  using image::Type;
  const Type type = image::type_named(wanted.format).value();
  if (type == Type::kVhd && wanted.size_bytes > image::kVhdBytesMax) {
    return Error(Code::kTooLarge,
                 fmt::format("a VHD holds at most 2,040 GiB, and the volume has {}; use VHDX",
                             format_size(wanted.size_bytes)));
  }
  if (type == Type::kVmdk && wanted.file_name.find_first_of("\"\r\n") != std::string::npos) {
    return Error(Code::kInvalidArgument,
                 "a VMDK records its own name, which cannot have a double quote or a line break");
  }
  std::vector<std::string> command = {"qemu-img", "convert", "-f", "raw", "-O"};
  command.emplace_back(image::qemu_driver(type));
  // Otherwise the disk grows to whole cylinders.
  if (type == Type::kVhd) command.emplace_back("-oforce_size=on");
  command.push_back(wanted.uri);
  command.push_back(file.path());
  const Result<std::string> done = run_or_fail(command, kCopyTime);
  if (!done.ok()) return with_file_name(done.error(), file.path(), wanted.file_name);
  return type == Type::kVmdk ? name_vmdk_extent(file, wanted.file_name) : Status();
}

}  // namespace strata::host
