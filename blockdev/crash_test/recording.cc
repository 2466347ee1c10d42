// Encoding, checksums and verification of the entries of a recording.
#include "blockdev/crash_test/recording.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "blockdev/crash_test/filesystems.h"
#include "common/base/digest/crc32c.h"
#include "common/base/parse.h"
#include "common/runtime/harness/mark_pipe.h"

namespace strata::crash_test {
namespace {

constexpr std::string_view kRecordingMagic = "strata-record-1\n";
// Only a recording with steps has this line, so older programs can read all others.
constexpr std::string_view kStepsMagic = "strata-record-2\n";
constexpr size_t kEntryHeadBytes = 24;
constexpr uint64_t kEntryDataBytesMax = 32 * kMiB;
constexpr uint64_t kCrashVolumeBytesMax = 64 * kTiB;
constexpr size_t kMountOptionsBytesMax = 1024;

using EntryHead = std::array<std::byte, kEntryHeadBytes>;

uint32_t entry_checksum(const EntryHead& head, Bytes data, uint32_t before) {
  const uint32_t of_head = digest::crc32c(Bytes(head).subspan(4), before);
  return data.empty() ? of_head : digest::crc32c(data, of_head);
}

class RecordingReader {
 public:
  explicit RecordingReader(Recording& into) : out_(into) {}

  Status read_all() {
    data_.resize(kRecordingMagic.size());
    if (!read_exactly(out_.file.get(), 0, data_).ok() ||
        (as_text(data_) != kRecordingMagic && as_text(data_) != kStepsMagic)) {
      return Error(Code::kCorrupt, "it is not a recording of this version of strata crash-test");
    }
    next_ = kRecordingMagic.size();
    const bool has_steps = as_text(data_) == kStepsMagic;
    TRY(read_volume());
    out_.volume.has_steps = has_steps;
    for (uint64_t count = 1; count < kEntriesMax; ++count) {
      TRY_ASSIGN(const Entry entry, read_entry());
      if (entry.kind != EntryKind::kEnd) {
        TRY(take(entry));
      } else {
        return begun_ && next_ == out_.bytes ? Status() : damaged("the end is misplaced");
      }
    }
    return damaged("too many entries");
  }

 private:
  [[nodiscard]] Error damaged(std::string_view what) const {
    return Error(Code::kCorrupt, fmt::format("the recording is damaged at byte {}: {}", at_, what));
  }

  Result<Entry> read_entry() {
    at_ = next_;
    EntryHead head{};
    if (out_.bytes - at_ < head.size()) return damaged("it is cut short");
    TRY(read_exactly(out_.file.get(), at_, head));
    const auto flags = load_little<uint16_t>(head.data() + 6);
    const Entry entry{.kind = static_cast<EntryKind>(load_little<uint16_t>(head.data() + 4)),
                      .fua = flags == 1,
                      .offset = load_little<uint64_t>(head.data() + 8),
                      .length = load_little<uint64_t>(head.data() + 16),
                      .position = at_ + head.size()};
    const uint64_t data_bytes = entry.kind == EntryKind::kZero ? 0 : entry.length;
    if (flags > 1 || data_bytes > kEntryDataBytesMax) return damaged("an entry is not valid");
    if (data_bytes > out_.bytes - entry.position) return damaged("it is cut short");
    data_.resize(data_bytes);
    TRY(read_exactly(out_.file.get(), entry.position, data_));
    checksum_ = entry_checksum(head, data_, checksum_);
    if (checksum_ != load_little<uint32_t>(head.data())) return damaged("a checksum is wrong");
    next_ = entry.position + data_bytes;
    return entry;
  }

  Status read_volume() {
    TRY_ASSIGN(const Entry entry, read_entry());
    const std::string_view text = as_text(data_).substr(std::min<size_t>(4, data_.size()));
    const size_t space = text.find(' ');
    if (entry.kind != EntryKind::kVolume || space == std::string_view::npos) {
      return damaged("it does not describe its volume");
    }
    out_.volume = {.size_bytes = entry.offset,
                   .sector_bytes = load_little<uint32_t>(data_.data()),
                   .filesystem = std::string(text.substr(0, space)),
                   .mount_options = std::string(text.substr(space + 1))};
    const Status valid = check_volume(out_.volume);
    return valid.ok() ? valid : damaged(valid.error().message);
  }

  Status take(const Entry& entry) {
    const uint64_t size = out_.volume.size_bytes;
    if (entry.changes_disk()) {
      if (entry.length == 0 || entry.offset > size || entry.length > size - entry.offset) {
        return damaged("a write lies outside the volume");
      }
    } else if (entry.kind == EntryKind::kBegin && !begun_) {
      begun_ = true;
      return {};
    } else if (begun_ && (entry.kind == EntryKind::kMark ||
                          (entry.kind == EntryKind::kStep && out_.volume.has_steps))) {
      mark_bytes_ += entry.length;
      if (entry.length > harness::kMarkBytesMax || mark_bytes_ > kAllMarksBytesMax) {
        return damaged("the marks are too long");
      }
      (entry.kind == EntryKind::kMark ? out_.marks : out_.steps).push_back(to_string(data_));
    } else if (entry.kind != EntryKind::kFlush) {
      return damaged("an entry is unknown or misplaced");
    }
    (begun_ ? out_.workload : out_.setup).push_back(entry);
    return {};
  }

  Recording& out_;
  ByteVector data_;  // of the last entry
  uint64_t at_ = 0;
  uint64_t next_ = 0;
  uint64_t mark_bytes_ = 0;
  uint32_t checksum_ = 0;
  bool begun_ = false;
};

}  // namespace

Status check_volume(const VolumeSpec& volume) {
  const uint32_t sector = volume.sector_bytes;
  if (sector != 512 && sector != 4096 && sector != 8192 && sector != kUntornBytesMax) {
    return Error(
        Code::kInvalidArgument,
        fmt::format("writes tear at 512 or 4096 bytes, or else at 8K or 16K, not {}", sector));
  }
  if (sector > 4096 && volume.filesystem == "btrfs") {
    return Error(Code::kInvalidArgument,
                 "btrfs does not align files to sectors over 4096 bytes; ext4 and XFS do");
  }
  if (volume.size_bytes == 0 || volume.size_bytes % 4096 != 0 ||
      volume.size_bytes > kCrashVolumeBytesMax) {
    return Error(Code::kInvalidArgument, "the volume's size is a multiple of 4 KiB, up to 64 TiB");
  }
  if (volume.has_filesystem() && find_filesystem(volume.filesystem) == nullptr) {
    return Error(Code::kInvalidArgument,
                 fmt::format("the filesystem is btrfs, ext4, xfs or none, not '{}'",
                             volume.filesystem.substr(0, 32)));
  }
  if (!volume.has_filesystem() && !volume.mount_options.empty()) {
    return Error(Code::kInvalidArgument, "mount options need a filesystem, and that needs root");
  }
  if (volume.mount_options.size() > kMountOptionsBytesMax ||
      std::ranges::any_of(volume.mount_options, [](char c) { return c <= ' ' || c > '~'; })) {
    return Error(Code::kInvalidArgument,
                 "mount options are up to 1024 characters without spaces, as in noatime,nobarrier");
  }
  return {};
}

Result<RecordingWriter> RecordingWriter::create(UniqueFd file, const VolumeSpec& volume,
                                                uint64_t limit_bytes) {
  RecordingWriter out(std::move(file), limit_bytes);
  TRY(write_both(out.descriptor(), 0, as_bytes(volume.has_steps ? kStepsMagic : kRecordingMagic),
                 {}));
  out.bytes_ = kRecordingMagic.size();
  std::string text = fmt::format("....{} {}", volume.filesystem, volume.mount_options);
  store_little(reinterpret_cast<std::byte*>(text.data()), volume.sector_bytes);
  TRY(out.append({.kind = EntryKind::kVolume, .offset = volume.size_bytes, .length = text.size()},
                 as_bytes(text)));
  return out;
}

Result<RecordingWriter> RecordingWriter::create_file(const std::string& path,
                                                     const VolumeSpec& volume,
                                                     uint64_t limit_bytes) {
  UniqueFd file(open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!file.valid()) return errno_error(errno, "making the recording " + path);
  Result<RecordingWriter> writer = create(std::move(file), volume, limit_bytes);
  if (!writer.ok()) (void)unlink(path.c_str());
  return writer;
}

Result<uint64_t> RecordingWriter::append(const Entry& entry, Bytes data) {
  const uint64_t position = bytes_ + kEntryHeadBytes;
  if (position + data.size() > limit_bytes_) return recording_is_full(limit_bytes_);
  if (entry.kind == EntryKind::kMark || entry.kind == EntryKind::kStep) mark_bytes_ += data.size();
  if (++entries_ > kEntriesMax || mark_bytes_ > kAllMarksBytesMax) {
    return Error(Code::kNoSpace,
                 fmt::format("the recording is full: it holds {} requests and marks, and {} of "
                             "marks' text; shorten the workload",
                             kEntriesMax, format_size(kAllMarksBytesMax)));
  }
  EntryHead head{};
  store_little(head.data() + 4, static_cast<uint16_t>(entry.kind));
  store_little(head.data() + 6, static_cast<uint16_t>(entry.fua ? 1 : 0));
  store_little(head.data() + 8, entry.offset);
  store_little(head.data() + 16, entry.length);
  checksum_ = entry_checksum(head, data, checksum_);
  store_little(head.data(), checksum_);
  TRY(write_both(file_.get(), bytes_, head, data));
  bytes_ = position + data.size();
  return position;
}

Result<Recording> Recording::open(const std::string& path) {
  Recording out;
  TRY_ASSIGN(out.bytes, open_recording_file(path, out.file));
  const Status read = RecordingReader(out).read_all();
  if (!read.ok()) return read.error().with_context(path);
  return out;
}

}  // namespace strata::crash_test
