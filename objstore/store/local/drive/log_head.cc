// Encodes, reads and updates the file `head`, the flushed position of the segment log.
#include "objstore/store/local/drive/log_head.h"

#include "common/base/digest/checksum.h"
#include "objstore/store/local/drive/reserve_file.h"

namespace strata::drive {

namespace {

// Within one sector, so a write of it is never torn.
constexpr size_t kHeadBytes = 20;
constexpr size_t kHeadMarkAt = 8;
constexpr size_t kHeadSegmentAt = 12;
constexpr size_t kHeadOffsetAt = 16;
constexpr std::string_view kOpenMark = "OPEN";
constexpr std::string_view kClosedMark = "STOP";

}  // namespace

std::string encode_log_head(const LogHead& head) {
  std::string text(kHeadBytes, '\0');
  text.replace(kHeadMarkAt, kOpenMark.size(), head.closed ? kClosedMark : kOpenMark);
  const MutableBytes bytes = std::as_writable_bytes(std::span(text));
  store_little(bytes.data() + kHeadSegmentAt, head.flushed.segment);
  store_little(bytes.data() + kHeadOffsetAt, head.flushed.offset);
  store_little(bytes.data(), digest::xxh3(Bytes(bytes).subspan(kHeadMarkAt)));
  return text;
}

Result<std::optional<LogHead>> read_log_head(io::FileSystem& files, const std::string& index_path) {
  const std::string path = io::join_path(index_path, kLogHeadName);
  const auto file = files.open(path, {});
  if (!file.ok() && file.error().code == Code::kNotFound) return std::optional<LogHead>();
  if (!file.ok()) return file.error();
  std::array<std::byte, kHeadBytes> bytes{};
  TRY_ASSIGN(const size_t got, (*file)->read_at(0, bytes));
  const Bytes read = Bytes(bytes).first(got);
  const LogHead head{.flushed = {load_little<uint32_t>(bytes.data() + kHeadSegmentAt),
                                 load_little<uint32_t>(bytes.data() + kHeadOffsetAt)},
                     .closed = as_text(Bytes(bytes)).substr(kHeadMarkAt).starts_with(kClosedMark)};
  if (as_text(read) == encode_log_head(head)) return std::optional(head);
  return Error(Code::kCorrupt, path + " does not match its checksum");
}

Status LogHeadFile::open(io::FileSystem& files, const std::string& index_path, ReserveFile* reserve,
                         const LogHead& head) {
  const std::string path = io::join_path(index_path, kLogHeadName);
  const std::string text = encode_log_head(head);
  const auto write = [&]() -> Status {
    // A new file is renamed into place: a crash must not leave an empty one.
    const bool is_new = !files.info(path).ok();
    if (is_new) TRY(io::write_file_atomic(files, path, as_bytes(text)));
    TRY_ASSIGN(file_, files.open(path, {.write = true}));
    return is_new ? Status() : file_->write_stable_at(0, as_bytes(text));
  };
  noted_ = head;
  Status written = reserve == nullptr
                       ? write()
                       : reserve->with_space(ReserveFile::Use::kFile, kSegmentBlockBytes, write);
  if (written.ok() || written.error().code != Code::kNoSpace) return written;
  // An old one may still say that the index is closed.
  close();
  Status removed = files.remove_file(path);
  if (!removed.ok()) return removed.error().code == Code::kNotFound ? Status() : removed;
  return files.sync_directory(index_path);
}

Status LogHeadFile::update(const LogHead& head) {
  if (!file_ || head == noted_) return {};
  const std::string text = encode_log_head(head);
  Status written =
      head.closed ? file_->write_stable_at(0, as_bytes(text)) : file_->write_at(0, as_bytes(text));
  if (written.ok()) noted_ = head;
  return !written.ok() && written.error().code == Code::kNoSpace ? Status() : written;
}

}  // namespace strata::drive
