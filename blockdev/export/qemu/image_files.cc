// ImageFiles: what can be served, the digest, and the locks.
#include "blockdev/export/qemu/image_files.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "blockdev/device/file/writer_lock.h"
#include "blockdev/device/guard/in_use.h"
#include "blockdev/device/image/vmdk_layout.h"
#include "blockdev/export/host/invoking_user.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::qemu {
namespace {

using image::Type;

Error only_as_copy(const std::string& path, std::string_view what, bool writes) {
  return {writes ? Code::kInvalidArgument : Code::kUnsupported,
          fmt::format("{0} is {1}, which cannot be {2} in place; copy it into a volume with "
                      "`strata volume import NAME {0}`",
                      path, what, writes ? "written" : "served")};
}

// Empty if QEMU can write anywhere in this descriptor or sparse extent.
Result<std::string_view> unwritable_vmdk_kind(image::ImageFile& file) {
  using std::string_view_literals::operator""sv;
  constexpr uint32_t kTracksChanges = 3;
  TRY_ASSIGN(const ByteVector head, image::read_up_to(file, 0, image::vmdk::kHeaderBytes));
  if (head.size() == image::vmdk::kHeaderBytes && as_text(head).starts_with("KDMV")) {
    if ((load_little<uint32_t>(&head[image::vmdk::kFlagsAt]) & image::vmdk::kFlagCompressed) != 0) {
      return "a streamOptimized VMDK"sv;
    }
    const auto version = load_little<uint32_t>(&head[image::vmdk::kVersionAt]);
    return version == kTracksChanges ? "a VMDK of version 3"sv : ""sv;
  }
  if (as_text(head).starts_with("COWD")) return ""sv;
  TRY_ASSIGN(const ByteVector text, image::read_up_to(file, 0, image::kVmdkDescriptorBytesMax));
  for (const std::string_view line : split(as_text(text), '\n')) {
    if (trim(line).starts_with("RDONLY") || trim(line).starts_with("NOACCESS")) {
      return "a VMDK with a read-only extent"sv;
    }
  }
  return ""sv;
}

Status check_vmdk_writable(const host::NamedImage& top, const host::ImageChain& chain) {
  using Kind = image::VmdkExtent::Kind;
  TRY_ASSIGN(std::string_view kind, unwritable_vmdk_kind(*top.file));
  for (const host::ChainExtent& one : chain.extents()) {
    if (!kind.empty() || !one.written || one.described.kind == Kind::kFlat) continue;
    if (one.described.kind == Kind::kSeSparse)
      return only_as_copy(top.name, "a seSparse VMDK", true);
    TRY_ASSIGN(kind, unwritable_vmdk_kind(*one.file));
  }
  return kind.empty() ? Status() : only_as_copy(top.name, kind, true);
}

bool is_same_file(const UniqueFd& fd, const struct stat& other) {
  struct stat own{};
  return fstat(fd.get(), &own) == 0 && own.st_dev == other.st_dev && own.st_ino == other.st_ino;
}

}  // namespace

Result<Type> type_in_place(const std::string& path, const std::string& format) {
  std::error_code failed;
  const bool is_file = std::filesystem::is_regular_file(path, failed);
  if (failed && failed != std::errc::no_such_file_or_directory) {
    return errno_error(failed.value(), "looking for " + path);
  }
  if (!is_file) {
    return Error(Code::kInvalidArgument,
                 fmt::format("there is no file {}; a block device is given with --device", path));
  }
  TRY_ASSIGN(const auto file, host::LocalImage::open(path));
  TRY_ASSIGN(const std::string_view packing, host::packing_of({file, path}, false));
  if (!packing.empty()) return only_as_copy(path, fmt::format("packed by {}", packing), false);
  if (const auto named = image::type_named(format)) return *named;
  Result<Type> detected = image::detect_type(*file, path);
  return detected.ok() ? detected : detected.error().with_context(path);
}

Result<ImageFiles> ImageFiles::open(const std::string& path, Type type, bool writes,
                                    const OpenNamed& open_named) {
  if (!is_one_of(type, std::initializer_list<Type>{Type::kRaw, Type::kQcow2, Type::kVmdk,
                                                   Type::kVhd, Type::kVhdx, Type::kVdi})) {
    return only_as_copy(path, fmt::format("a {} image", image::type_title(type)), writes);
  }
  ImageFiles out;
  out.type_ = type;
  TRY_ASSIGN(UniqueFd fd, host::open_regular_file(path, writes));
  TRY(out.add(std::move(fd), path, writes));
  if (out.files_.front().real_path != path) {
    return Error(Code::kPermissionDenied,
                 path + " leads through a link; create the volume with the file's own path");
  }
  const auto follow = [&](bool written,
                          const std::string& name) -> Result<std::shared_ptr<host::LocalImage>> {
    if (!out.by_name_and_use_.contains({name, written})) {
      TRY_ASSIGN(UniqueFd named, open_named(name, written));
      TRY(out.add(std::move(named), name, written));
    }
    return out.view(name, written);
  };
  host::ChainUse use{.checks = host::ChainUse::Checks::kNames};
  if (writes) use.open_written = std::bind_front(follow, true);
  TRY_ASSIGN(const auto top, out.view(path, writes));
  const auto found =
      host::ImageChain::open({top, path}, type, std::bind_front(follow, false), "", use);
  if (!found.ok()) return found.error().with_context(path);
  if (writes && type == Type::kVmdk) TRY(check_vmdk_writable({top, path}, *found));
  return out;
}

Status ImageFiles::add(UniqueFd fd, const std::string& name, bool written) {
  std::error_code failed;
  std::string real =
      std::filesystem::read_symlink(fmt::format("/proc/self/fd/{}", fd.get()), failed);
  struct stat info{};
  if (failed || fstat(fd.get(), &info) != 0) return errno_error(errno, "examining " + name);
  // Not the inode: on FAT and shared folders it changes with each mount.
  if (!files_.empty()) {
    digest_ = codec::to_hex(digest::sha256(as_bytes(fmt::format(
        "{} {} {} {} {:d} {}", digest_, info.st_uid, info.st_gid, info.st_mode, written, real))));
  }
  by_name_and_use_[{name, written}] = files_.size();
  files_.push_back({std::move(fd), std::move(real), written, info.st_size});
  return {};
}

Result<std::shared_ptr<host::LocalImage>> ImageFiles::view(const std::string& name,
                                                           bool written) const {
  const auto found = by_name_and_use_.find({name, written});
  if (found == by_name_and_use_.end()) {
    return Error(Code::kPermissionDenied, "it did not name that file when the volume was created");
  }
  UniqueFd copy(fcntl(files_[found->second].fd.get(), F_DUPFD_CLOEXEC, 0));
  if (!copy.valid()) return errno_error(errno, "opening " + name);
  return host::LocalImage::of(std::move(copy), name);
}

Result<host::ImageChain> ImageFiles::chain(host::ChainUse use, const std::string& folder) const {
  const std::string& path = files_.front().real_path;
  use.serves = true;
  if (writes()) use.open_written = [this](const std::string& name) { return view(name, true); };
  const auto open_read = [this](const std::string& name) { return view(name, false); };
  TRY_ASSIGN(const auto top, view(path, writes()));
  auto out = host::ImageChain::open({top, path}, type_, open_read, folder, use);
  if (!out.ok()) return out.error().with_context(path);
  return out;
}

Status ImageFiles::lock() const {
  for (const File& one : files_) {
    const guard::Use use = one.written ? guard::Use::kWrite : guard::Use::kRead;
    Status unused = guard::check_not_in_use(one.real_path, one.real_path, use);
    if (unused.ok()) unused = guard::lock_disk(one.fd.get(), one.real_path, use);
    if (!unused.ok()) {
      return Error(unused.error().code,
                   unused.error().message + "; an image has one writer or many readers");
    }
    if (device::has_writer_lock(one.real_path)) {
      return Error(Code::kConflict, one.real_path + " is in use by a volume of another server");
    }
  }
  // The next server waits for this one, should ours be killed.
  const File& top = files_.front();
  if (!top.written) return {};
  return device::take_writer_lock(top.fd.get(), top.real_path, Deadline::after(Duration::zero()));
}

Status ImageFiles::check_in_place() const {
  for (const File& one : files_) {
    struct stat named{};
    if (stat(one.real_path.c_str(), &named) != 0) {
      return errno_error(errno, "looking for the image " + one.real_path);
    }
    if (!is_same_file(one.fd, named)) {
      return Error(Code::kCorrupt, one.real_path + " was replaced while in use");
    }
    if (named.st_size < one.size_bytes) {
      return Error(Code::kCorrupt, one.real_path + " was cut short while in use");
    }
  }
  return {};
}

Status ImageFiles::check_writes_no_other(pid_t process) const {
  std::error_code failed;
  for (std::filesystem::directory_iterator at(fmt::format("/proc/{}/fd", process), failed), end;
       !failed && at != end; at.increment(failed)) {
    struct stat link{};  // its permissions are those of the descriptor
    struct stat file{};
    std::error_code closed;
    if (lstat(at->path().c_str(), &link) != 0 || (link.st_mode & S_IWUSR) == 0 ||
        stat(at->path().c_str(), &file) != 0 || file.st_nlink == 0 ||
        !(S_ISREG(file.st_mode) || S_ISBLK(file.st_mode))) {
      continue;
    }
    const std::filesystem::path name = std::filesystem::read_symlink(at->path(), closed);
    const auto is_it = [&](const File& one) {
      return one.written && one.real_path == name.native();
    };
    if (name.is_absolute() && std::ranges::none_of(files_, is_it)) {
      return Error(Code::kConflict, files_.front().real_path + " was changed while it was opened");
    }
  }
  return failed ? Status(errno_error(failed.value(), "looking at the files of qemu-nbd"))
                : Status();
}

}  // namespace strata::qemu
