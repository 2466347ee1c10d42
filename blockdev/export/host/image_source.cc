// ImageSource: the download, which references are followed, the choice of a reader, and the copy.
#include "blockdev/export/host/image_source.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/device/image/partition_table.h"
#include "blockdev/device/image/vhdx.h"
#include "blockdev/export/host/command.h"
#include "blockdev/export/host/invoking_user.h"

namespace strata::host {
namespace {

bool is_url(const std::string& source) {
  return source.starts_with("http://") || source.starts_with("https://");
}

Result<NamedImage> fetch_image(const std::string& source, const std::string& data) {
  if (!is_url(source)) {
    TRY_ASSIGN(auto file, LocalImage::open(source));
    return NamedImage{std::move(file), source};
  }
  TRY_ASSIGN(UnnamedFile download, scratch_file(data, "download"));
  // A download that stalls for a minute has failed. Without --globoff, {a,b} and [1-2] in the URL
  // would stand for several files, which would be joined.
  TRY(write_output_sparse({"curl", "--globoff", "--fail", "--location", "--silent", "--show-error",
                           "--proto", "=http,https", "--connect-timeout", "60", "--speed-limit",
                           "1", "--speed-time", "60", source},
                          download, data));
  TRY_ASSIGN(auto file, LocalImage::of(std::move(download)));
  return NamedImage{std::move(file), source.substr(0, source.find('?'))};
}

Result<std::shared_ptr<LocalImage>> open_users_file(const std::string& path) {
  TRY_ASSIGN(UniqueFd file, open_for_invoking_user(path));
  return LocalImage::of(std::move(file), path);
}

// An image that names other files could read any file of the server's user.
Result<std::shared_ptr<LocalImage>> refuse_reference(const std::string& /*path*/) {
  return Error(Code::kUnsupported,
               "no other file is read for an upload, a URL or --self-contained; flatten the image "
               "first: qemu-img convert -O qcow2 IMAGE flat.qcow2");
}

Result<image::Type> type_of_image(const NamedImage& image, const std::string& format) {
  if (format == "auto") return image::detect_type(*image.file, image.name);
  if (const auto named = image::type_named(format)) return *named;
  return Error(Code::kInvalidArgument, fmt::format("there is no format '{}'", format));
}

}  // namespace

std::vector<std::string> image_format_names() {
  return image::type_names();
}

Result<ImageSource> ImageSource::open(const std::string& source, const ImageOptions& options,
                                      const std::string& data) {
  ImageSource out;
  out.source_ = source;
  TRY_ASSIGN(NamedImage image, fetch_image(source, data));
  if (!is_url(source)) TRY(out.admit(image.file, options));
  Status good = out.unpack(std::move(image), options, data);
  if (good.ok()) good = out.choose_range(options.partition, options.mbr_sector_bytes);
  if (good.ok()) return out;
  TRY(out.check_no_writer());  // an image that is being written may look damaged
  return good.error().with_context(source);
}

Status ImageSource::check_no_writer() const {
  for (const std::shared_ptr<LocalImage>& file : locked_) TRY(file->check_no_writer());
  return {};
}

Status ImageSource::admit(const std::shared_ptr<LocalImage>& file, const ImageOptions& options) {
  if (options.while_in_use) {
    file->accept_writers();
    return {};
  }
  TRY(file->lock_for_copy());
  locked_.push_back(file);
  return {};
}

Status ImageSource::unpack(NamedImage image, const ImageOptions& options, const std::string& data) {
  const bool by_magic_alone = options.format == "auto";
  TRY_ASSIGN(image, decompress(std::move(image), by_magic_alone, data));
  TRY_ASSIGN(const std::string_view packing, packing_of(image, by_magic_alone));
  if (packing != "tar") {
    const bool follows = options.follow_references && !is_url(source_);
    const auto open_named = [&](const std::string& path) -> Result<std::shared_ptr<LocalImage>> {
      if (!follows) return refuse_reference(path);
      TRY_ASSIGN(auto file, open_users_file(path));
      TRY(admit(file, options));
      return file;
    };
    return open_disk(image, options.format, open_named, data);
  }
  TRY_ASSIGN(ImageArchive archive, ImageArchive::open(image.file, data));
  TRY_ASSIGN(const std::string name, archive.find_disk());
  TRY_ASSIGN(const auto member, archive.extract(name));
  const Result<NamedImage> disk = decompress({member, name}, by_magic_alone, data);
  const auto open_member = [&archive](const std::string& path) { return archive.extract(path); };
  const Status opened =
      disk.ok() ? open_disk(*disk, options.format, open_member, data) : disk.error();
  other_files_.clear();
  return opened.ok() ? opened : opened.error().with_context(name);
}

Status ImageSource::open_disk(const NamedImage& image, const std::string& format,
                              const OpenReference& open_reference, const std::string& data) {
  using image::Type;
  TRY_ASSIGN(const Type type, type_of_image(image, format));
  file_ = image.file;
  // qemu-img copies a raw image with several requests in flight.
  const bool plain_copy = type == Type::kRaw && !has_program("qemu-img");
  if (plain_copy || type == Type::kVhd || type == Type::kVmdk) {
    auto disk = image::open_image(*image::format_of(image::type_title(type)), *file_);
    // The built-in reader takes only a VMDK of one file.
    if (disk.ok() || type != Type::kVmdk || disk.error().code != Code::kUnsupported) {
      TRY_ASSIGN(built_in_, std::move(disk));
      return {};
    }
  }
  // Of a VHDX, QEMU only checks the headers; one that is growing, it would take for damaged.
  if (type != Type::kVhdx || !file_->has_accepted_writer()) {
    TRY_ASSIGN(ImageChain chain, ImageChain::open(image, type, open_reference, data));
    other_files_ = chain.other_files();
    TRY_ASSIGN(qemu_, QemuDisk::open(std::move(chain), data));
  }
  if (type == Type::kVhdx) {
    qemu_.reset();
    TRY_ASSIGN(built_in_, image::open_vhdx(*file_));
  }
  return {};
}

Status ImageSource::choose_range(uint32_t partition, uint32_t mbr_sector_bytes) {
  image::DiskImage& disk = qemu_ ? *qemu_ : *built_in_;
  length_ = disk.disk_bytes();
  if (partition == 0) return {};
  TRY_ASSIGN(const image::PartitionTable table,
             image::read_partition_table(disk, mbr_sector_bytes));
  TRY_ASSIGN(const image::Partition chosen, image::find_partition(table, partition));
  offset_ = chosen.offset;
  length_ = chosen.size_bytes;
  return {};
}

Status ImageSource::copy_to(const UnnamedFile& target, const std::string& folder) const {
  Status copied = copy_disk(target, folder);
  TRY(check_no_writer());
  return copied;
}

Status ImageSource::copy_disk(const UnnamedFile& target, const std::string& folder) const {
  if (qemu_) {
    const Status copied = qemu_->copy_to(target, folder, offset_, length_);
    return copied.ok() ? copied : copied.error().with_context(source_);
  }
  ByteVector buffer(image::kPieceBytes);
  for (uint64_t at = 0; at < length_; at += buffer.size()) {
    at = round_down(built_in_->next_data(offset_ + at) - offset_, image::kSectorBytes);
    if (at >= length_) break;
    const MutableBytes piece =
        MutableBytes(buffer).first(std::min<uint64_t>(buffer.size(), length_ - at));
    const Result<bool> any = built_in_->read(offset_ + at, piece);
    if (!any.ok()) return any.error().with_context(source_);
    if (*any) TRY(write_sparse(target, folder, at, piece));
  }
  return {};
}

}  // namespace strata::host
