// Starts qemu-nbd on the files of an image, and again after it has failed.
#include "blockdev/export/qemu/qemu_image.h"

#include <fmt/format.h>

#include <array>
#include <filesystem>
#include <sstream>

#include "blockdev/device/guard/in_use.h"
#include "blockdev/export/host/command.h"
#include "blockdev/export/host/invoking_user.h"
#include "blockdev/export/host/overlay.h"
#include "blockdev/export/qemu/data_regions.h"
#include "blockdev/export/qemu/image_files.h"
#include "blockdev/export/qemu/qemu_device.h"
#include "blockdev/export/qemu/vhdx_log.h"
#include "common/base/log.h"
#include "common/base/mutex.h"

namespace strata::qemu {
namespace {

using Checks = host::ChainUse::Checks;

// A build of QEMU, a container or a filesystem may refuse the first. Not io_uring: its writes go on
// after QEMU is killed, and could land on those of the next one.
constexpr std::array<std::string_view, 2> kWaysOfIo = {R"(,"cache":{"direct":true},"aio":"native")",
                                                       ""};

// Older ones shift the entries of the block table
// (https://gitlab.com/qemu-project/qemu/-/issues/727).
Status check_qemu_writes_vhdx() {
  constexpr std::array kFirstSound = {7, 2, 2};
  TRY_ASSIGN(const std::string text, host::run_or_fail({"qemu-nbd", "--version"}));
  std::istringstream words(text.substr(text.find(' ') + 1));
  std::array<int, 3> version{};
  char dot = 0;
  words >> version[0] >> dot >> version[1] >> dot >> version[2];
  if (version >= kFirstSound) return {};
  return Error(Code::kInvalidArgument,
               "QEMU before 7.2.2 damages a VHDX that it writes; update it, or copy the image into "
               "a volume with `strata volume import`");
}

class QemuImage final : public volume::ServedImage {
 public:
  QemuImage(ServerSettings settings, ImageFiles files, bool overlaid)
      : settings_(std::move(settings)), files_(std::move(files)), overlaid_(overlaid) {}

  [[nodiscard]] Result<std::unique_ptr<device::BlockDevice>> open_device(
      uint64_t size_bytes_max) override {
    TRY(guard::check_not_mounted(path(), files_.writes() ? guard::Use::kWrite : guard::Use::kCopy));
    if (!ready()) {
      stop();
      TRY(start());
    }
    const MutexLock lock(mutex_);
    return make_device(session_, std::min(size_bytes_max, session_->program->disk_bytes()));
  }

  [[nodiscard]] Status check_tables() override {
    // A QEMU that writes has some of them only in its memory.
    if (files_.writes()) stop();
    TRY(files_.chain({.checks = Checks::kTables}, settings_.folder));
    return {};
  }

  [[nodiscard]] bool ready() const override {
    const MutexLock lock(mutex_);
    return session_ != nullptr && session_->healthy();
  }

  [[nodiscard]] bool take_loss() const override {
    const MutexLock lock(mutex_);
    look_for_loss();
    return std::exchange(lost_, false);
  }

  [[nodiscard]] Status check_files() const override {
    Status there = files_.check_in_place();
    const MutexLock lock(mutex_);
    if (!there.ok() && session_ != nullptr) session_->failed.store(true);
    return there;
  }

 private:
  [[nodiscard]] const std::string& path() const { return files_.all().front().real_path; }

  void look_for_loss() const REQUIRES(mutex_) {
    if (session_ == nullptr || session_->healthy()) return;
    const uint64_t changes = session_->changes.load();
    if (session_->flushed.exchange(changes) != changes) lost_ = true;
  }

  void stop() {
    UniqueLock lock(mutex_);
    look_for_loss();
    std::shared_ptr<Session> last = std::move(session_);
    lock.unlock();
    last.reset();
  }

  [[nodiscard]] Status prepare_vhdx() const {
    TRY(check_qemu_writes_vhdx());
    TRY_ASSIGN(const host::ImageChain chain,
               files_.chain({.checks = Checks::kFiles}, settings_.folder));
    TRY_ASSIGN(const bool has_log, host::has_vhdx_log(*chain.images().back().first));
    if (!has_log) return {};
    // This QEMU replays the log, and ends.
    TRY(launch(chain, chain.options(), false));
    return close_vhdx_log(files_.all().front().fd);
  }

  [[nodiscard]] Status start() {
    if (files_.writes() && files_.type() == image::Type::kVhdx) TRY(prepare_vhdx());
    // The other formats do not align their data, and direct I/O would pad their files.
    const bool direct = settings_.direct && files_.type() == image::Type::kQcow2;
    Status started;
    for (const std::string_view way : std::span(kWaysOfIo).last(direct ? kWaysOfIo.size() : 1)) {
      // Not kTables: they were checked when the volume was created.
      TRY_ASSIGN(const host::ImageChain chain,
                 files_.chain({.checks = Checks::kFiles, .io_options = way}, settings_.folder));
      started = start_on(chain);
      if (started.ok() || started.error().code != Code::kIo) break;
    }
    return started;
  }

  [[nodiscard]] Status start_on(const host::ImageChain& chain) {
    if (overlaid_ && overlay_ == nullptr) {
      TRY_ASSIGN(const auto reader, launch(chain, chain.options(), true));
      TRY_ASSIGN(overlay_, host::create_overlay(settings_.folder, reader->disk_bytes()));
    }
    auto session = std::make_shared<Session>();
    session->read_only = !overlaid_ && !files_.writes();
    const std::string options =
        overlaid_ ? host::overlay_options(*overlay_, chain.options()) : chain.options();
    TRY_ASSIGN(session->program, launch(chain, options, session->read_only));
    const uint64_t disk_bytes = session->program->disk_bytes();
    if (disk_bytes_ == 0) {
      disk_bytes_ = disk_bytes;
      data_ = find_data_regions(chain, disk_bytes);
    } else if (disk_bytes != disk_bytes_) {
      return Error(Code::kCorrupt, path() + " was resized while it was locked");
    }
    session->data = data_;
    // In these two, a write to a new block can complete, and be flushed, while the write that
    // allocated the block has not yet stored the table. No block is smaller than a region.
    if (files_.writes() &&
        (files_.type() == image::Type::kVdi || files_.type() == image::Type::kVhdx)) {
      session->settled = std::make_unique<RegionSet>(disk_bytes);
    }
    log::info("volume.qemu_started",
              {{"image", path()}, {"pid", int64_t{session->program->pid()}}});
    const MutexLock lock(mutex_);
    session_ = std::move(session);
    return {};
  }

  [[nodiscard]] Result<std::unique_ptr<QemuNbd>> launch(const host::ImageChain& chain,
                                                        const std::string& options,
                                                        bool read_only) const {
    QemuNbd::Launch how{options, read_only, {}, settings_.folder};
    for (const ImageFiles::File& one : files_.all()) how.held.push_back(one.fd.get());
    auto program = QemuNbd::start(how);
    if (!program.ok()) return chain.with_file_names(program.error()).with_context(path());
    // QEMU has read the headers again, and would have followed a name that was put there meanwhile.
    TRY(chain.check_unchanged());
    if (files_.writes()) TRY(files_.check_writes_no_other((*program)->pid()));
    if ((*program)->disk_bytes() > image::kDiskBytesMax) {
      return Error(Code::kTooLarge, fmt::format("the disk in {} has more than 64 TiB", path()));
    }
    return program;
  }

  const ServerSettings settings_;
  const ImageFiles files_;
  const bool overlaid_;
  // These three are set at the first start, and outlast QEMU.
  std::shared_ptr<host::LocalImage> overlay_;
  std::shared_ptr<RegionSet> data_;
  uint64_t disk_bytes_ = 0;
  mutable Mutex mutex_;
  std::shared_ptr<Session> session_ GUARDED_BY(mutex_);
  mutable bool lost_ GUARDED_BY(mutex_) = false;
};

Result<ImageFiles> open_allowed_files(const volume::DeviceReference& disk, image::Type type) {
  Error not_allowed(
      Code::kPermissionDenied,
      fmt::format("{} names other files than when the volume was created, or they are damaged, or "
                  "their owner or permissions differ; delete the volume, which keeps the files, "
                  "and create it again",
                  disk.path));
  bool read_named = false;
  const auto open_named = [&](const std::string& name, bool writes) -> Result<UniqueFd> {
    if (disk.named_files.empty()) return not_allowed;
    Result<UniqueFd> file = host::open_regular_file(name, writes);
    read_named = file.ok();
    return file;
  };
  auto files = ImageFiles::open(disk.path, type, disk.kind == volume::DiskKind::kImage, open_named);
  // An error about a file that was not allowed could quote from it.
  if (files.ok() ? files->digest() != disk.named_files : read_named) return not_allowed;
  return files;
}

}  // namespace

Result<std::shared_ptr<volume::ServedImage>> open_served_image(
    const ServerSettings& settings, const volume::DeviceReference& disk) {
  const std::optional<image::Type> type = image::type_named(disk.format);
  if (!type)
    return Error(Code::kInvalidArgument, fmt::format("there is no format '{}'", disk.format));
  if (!host::has_program("qemu-nbd") || !host::has_program("qemu-img")) {
    return Error(
        Code::kUnsupported,
        fmt::format(
            "to serve {} in place, the server needs qemu-nbd and qemu-img (Debian: qemu-utils)",
            disk.path));
  }
  TRY_ASSIGN(ImageFiles files, open_allowed_files(disk, *type));
  std::error_code unknown;
  const std::string own =
      std::filesystem::weakly_canonical(settings.volumes, unknown).string() + "/";
  for (const ImageFiles::File& one : files.all()) {
    if (one.real_path.starts_with(own)) {
      return Error(Code::kConflict, one.real_path + " belongs to a volume already");
    }
  }
  TRY(files.lock());
  return std::shared_ptr<volume::ServedImage>(std::make_shared<QemuImage>(
      settings, std::move(files), disk.kind == volume::DiskKind::kOverlaidImage));
}

}  // namespace strata::qemu
