// Recognizes and decompresses packed files, and chooses and extracts the members of a tar archive.
#include "blockdev/export/host/image_archive.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <utility>

#include "blockdev/device/image/references.h"
#include "blockdev/export/host/command.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::host {
namespace {

using std::string_view_literals::operator""sv;

// A compression or archive format. Its bytes are never meant as the disk's contents.
struct ArchiveFormat {
  std::string_view name;
  std::string_view ending;
  size_t offset = 0;  // of its magic bytes
  std::string_view mark;
  std::string_view options;  // with which the program of that name unpacks it; empty: none does
};
constexpr std::array kArchiveFormats = {
    ArchiveFormat{"gzip", ".gz", 0, "\x1f\x8b"sv, "-dc"},
    ArchiveFormat{"xz", ".xz", 0, "\xfd\x37zXZ\0"sv, "-dc"},
    // Without -f, zstd ignores a symbolic link, such as those in /proc.
    ArchiveFormat{"zstd", ".zst", 0, "\x28\xb5\x2f\xfd"sv, "-dcf"},
    ArchiveFormat{"bzip2", ".bz2", 0, "BZh"sv, "-dc"},
    ArchiveFormat{"lz4", ".lz4", 0, "\x04\x22\x4d\x18"sv, ""},
    ArchiveFormat{"lzip", ".lz", 0, "LZIP"sv, ""},
    ArchiveFormat{"zip", ".zip", 0, "PK\x03\x04"sv, ""},
    ArchiveFormat{"7-Zip", ".7z", 0, "7z\xbc\xaf\x27\x1c"sv, ""},
    ArchiveFormat{"tar", ".tar", 257, "ustar"sv, ""},
    ArchiveFormat{"tar", ".ova", 257, "ustar"sv, ""}};

// The short forms of ".tar.gz" and the like.
constexpr std::array<std::pair<std::string_view, std::string_view>, 5> kShortEndings = {
    {{".tgz", ".tar.gz"},
     {".txz", ".tar.xz"},
     {".tzst", ".tar.zst"},
     {".tbz", ".tar.bz2"},
     {".tbz2", ".tar.bz2"}}};

constexpr std::string_view kDiskEndings = ".vmdk .qcow2 .qcow .qed .vhd .vhdx .vdi .hds .img .raw";
constexpr size_t kMembersNamedMax = 10;

std::string with_long_ending(const std::string& name) {
  for (const auto& [brief, full] : kShortEndings) {
    if (ascii_lower(name).ends_with(brief))
      return name.substr(0, name.size() - brief.size()).append(full);
  }
  return name;
}

Result<const ArchiveFormat*> archive_format_of(const NamedImage& image, bool by_magic_alone) {
  TRY_ASSIGN(const ByteVector first, image::read_up_to(*image.file, 0, image::kSectorBytes));
  const std::string_view head = as_text(first);
  const std::string name = ascii_lower(with_long_ending(image.name));
  for (const ArchiveFormat& one : kArchiveFormats) {
    if (head.size() < one.offset || !head.substr(one.offset).starts_with(one.mark)) continue;
    if (by_magic_alone || name.ends_with(one.ending)) return &one;
  }
  return static_cast<const ArchiveFormat*>(nullptr);
}

std::string normal_member_name(const std::filesystem::path& name) {
  return name.lexically_normal().string();
}

// How surely the member is a disk, from 3 down to 0 for one that is not.
Result<int> disk_rank(image::ImageFile& member, const std::string& name) {
  std::filesystem::path path(ascii_lower(name));
  if (path.filename().string().starts_with("._")) return 0;  // macOS keeps attributes there
  if (is_one_of(path.extension().string(), {".gz", ".xz", ".zst", ".bz2"}))
    path.replace_extension();
  if (has_word(kDiskEndings, path.extension().string())) return 3;
  const Result<image::Type> type = image::detect_type(member, name);
  if (!type.ok() && type.error().code == Code::kIo) return type.error();
  if (type.ok() && *type != image::Type::kRaw) return 3;
  // An OVA may have a CD and the firmware's variables beside its disk.
  if (path.extension() == ".iso") return 1;
  if (!type.ok() || has_word(".ovf .mf .cert .nvram", path.extension().string())) return 0;
  const uint64_t size = member.size_bytes();
  return size >= 4 * kKiB && size % image::kSectorBytes == 0 ? 2 : 0;
}

// The names of the members that this one names. Damage is reported when the disk is opened.
std::vector<std::string> members_named_by(image::ImageFile& member, const std::string& name) {
  const Result<image::Type> type = image::detect_type(member, name);
  const auto found = type.ok() ? image::read_references(member, *type) : type.error();
  if (!found.ok()) return {};
  std::vector<std::string> out = {found->backing, found->data_file};
  if (found->vmdk) {
    for (const image::VmdkExtent& one : found->vmdk->extents) out.push_back(one.file);
  }
  for (std::string& one : out)
    one = normal_member_name(std::filesystem::path(name).parent_path() / one);
  return out;
}

std::string some_names(const std::vector<std::string>& names) {
  std::string out;
  for (size_t i = 0; i < std::min(names.size(), kMembersNamedMax); ++i) {
    out += (i == 0 ? "" : ", ") + names[i];
  }
  return names.size() > kMembersNamedMax ? out + " and more" : out;
}

}  // namespace

Result<std::string_view> packing_of(const NamedImage& image, bool by_magic_alone) {
  TRY_ASSIGN(const ArchiveFormat* const format, archive_format_of(image, by_magic_alone));
  return format == nullptr ? std::string_view() : format->name;
}

Result<NamedImage> decompress(NamedImage image, bool by_magic_alone, const std::string& folder) {
  TRY_ASSIGN(const ArchiveFormat* const format, archive_format_of(image, by_magic_alone));
  if (format == nullptr || format->name == "tar") return image;
  const std::string program(format->name);
  if (format->options.empty() || !has_program(program)) {
    return Error(Code::kUnsupported,
                 fmt::format("it is packed by {}{}; unpack it first, and import what is in it",
                             program, format->options.empty() ? "" : ", which is not installed"));
  }
  TRY_ASSIGN(UnnamedFile file, scratch_file(folder, "unpacked"));
  // A small file may expand without bound; both ways stop before the disk is full. zstd makes
  // zeroes much faster than a pipe takes them, so it leaves them out itself.
  const std::string options(format->options);
  const Status unpacked =
      program == "zstd"
          ? run_copy({program, options, "--sparse", image.file->path()}, folder, file.descriptor())
          : write_output_sparse({program, options, image.file->path()}, file, folder);
  if (!unpacked.ok()) {
    return with_file_name(unpacked.error(), image.file->path(), image.name)
        .with_context("it cannot be unpacked into " + folder);
  }
  image.name = with_long_ending(image.name);
  if (ascii_lower(image.name).ends_with(format->ending))
    image.name.resize(image.name.size() - format->ending.size());
  TRY_ASSIGN(image.file, LocalImage::of(std::move(file)));
  return image;
}

Result<ImageArchive> ImageArchive::open(std::shared_ptr<LocalImage> tar, std::string folder) {
  ImageArchive out;
  TRY_ASSIGN(std::vector<image::TarMember> members, image::list_tar(*tar));
  // Of two members with one name the later counts, as when tar unpacks them.
  for (image::TarMember& one : members) {
    const std::string name = normal_member_name(one.name);
    out.members_[name] = std::move(one);
  }
  TRY(image::join_chunks(*tar, out.members_));
  out.tar_ = std::move(tar);
  out.folder_ = std::move(folder);
  return out;
}

Result<std::vector<std::string>> ImageArchive::candidates() const {
  std::vector<std::string> out;
  int best = 1;
  for (const auto& [name, member] : members_) {
    image::TarMemberFile file(*tar_, member);
    TRY_ASSIGN(const int rank, disk_rank(file, name));
    if (rank > best) out.clear();
    best = std::max(best, rank);
    if (rank == best) out.push_back(name);
  }
  return out;
}

Result<std::string> ImageArchive::find_disk() const {
  TRY_ASSIGN(std::vector<std::string> disks, candidates());
  std::set<std::string> parts;
  for (const std::string& name : disks) {
    image::TarMemberFile file(*tar_, members_.at(name));
    for (std::string& part : members_named_by(file, name)) {
      if (part != name && members_.contains(part)) parts.insert(std::move(part));
    }
  }
  std::erase_if(disks, [&](const std::string& name) { return parts.contains(name); });
  if (disks.size() == 1) return disks.front();
  if (!disks.empty()) {
    return Error(Code::kUnsupported,
                 fmt::format("the archive holds {} disks: {}; unpack it, and give one of them",
                             disks.size(), some_names(disks)));
  }
  for (const auto& [name, member] : members_) disks.push_back(name);
  return Error(Code::kUnsupported, "the archive holds no disk image" +
                                       (disks.empty() ? "" : ", only " + some_names(disks)));
}

Result<std::shared_ptr<LocalImage>> ImageArchive::extract(const std::string& name) {
  const auto found = members_.find(normal_member_name(name));
  if (found == members_.end()) {
    return Error(Code::kNotFound, "the archive has no such file, and none outside it is read");
  }
  if (extracted_.contains(found->first)) return extracted_.at(found->first);
  TRY_ASSIGN(UnnamedFile file, scratch_file(folder_, "member"));
  TRY(file.set_size(found->second.size_bytes));
  ByteVector buffer(kMiB);
  for (const image::TarRun& run : found->second.runs) {
    for (uint64_t at = 0; at < run.length; at += buffer.size()) {
      at = tar_->next_data(run.archive_offset + at) - run.archive_offset;
      if (at >= run.length) break;
      const MutableBytes piece = MutableBytes(buffer).first(std::min(kMiB, run.length - at));
      TRY(tar_->read(run.archive_offset + at, piece));
      TRY(write_sparse(file, folder_, run.offset + at, piece));
    }
  }
  TRY_ASSIGN(auto out, LocalImage::of(std::move(file)));
  return extracted_[found->first] = std::move(out);
}

}  // namespace strata::host
