// Removes dispensable index files on a full disk, and keeps a spare file for the next start.
#include "objstore/store/local/drive/startup_space.h"

#include <algorithm>
#include <optional>

#include "common/base/parse.h"
#include "objstore/store/local/drive/reserve_file.h"
#include "objstore/store/local/drive/segment_format.h"

namespace strata::drive {

namespace {

// The space that opening an index may need beyond the content of its logs.
constexpr uint64_t kOpeningBytes = 4 * kMiB;
// For a manifest, a head and a few small tables.
constexpr uint64_t kOpeningReserveBytes = 80 * kKiB;
constexpr uint64_t kZeroScanBytes = 64 * kKiB;

struct Logs {
  std::string newest;
  uint64_t newest_number = 0;
  uint64_t bytes = 0;  // of all
};

Result<Logs> survey_logs(io::FileSystem& files, const std::string& path,
                         const std::vector<std::string>& names) {
  Logs logs;
  for (const std::string& name : names) {
    if (!name.ends_with(".log")) continue;
    const auto number = parse_u64(name.substr(0, name.size() - 4));
    if (!number) continue;
    const std::string log = io::join_path(path, name);
    TRY_ASSIGN(const io::FileInfo info, files.info(log));
    logs.bytes += info.size_bytes;
    if (logs.newest.empty() || *number > logs.newest_number) {
      logs.newest = log;
      logs.newest_number = *number;
    }
  }
  return logs;
}

// Truncates trailing zeros. Every record ends with a letter (log_check.h), so they are not part of
// a record.
Status cut_zeros(io::FileSystem& files, const std::string& log) {
  TRY_ASSIGN(const auto file, files.open(log, {.write = true}));
  TRY_ASSIGN(const uint64_t size, file->size());
  ByteVector piece(kZeroScanBytes);
  uint64_t end = size;
  while (end > 0) {
    const uint64_t from = round_down(end - 1, kZeroScanBytes);
    const MutableBytes part = MutableBytes(piece).first(static_cast<size_t>(end - from));
    TRY_ASSIGN(const size_t got, file->read_at(from, part));
    const Bytes read = Bytes(part).first(got);
    const auto last = std::find_if(read.rbegin(), read.rend(),
                                   [](std::byte byte) { return byte != std::byte{0}; });
    if (last != read.rend()) {
      end = from + static_cast<uint64_t>(read.rend() - last);
      break;
    }
    end = from;
  }
  end = round_up(end, kSegmentBlockBytes);
  if (end >= size) return {};
  TRY(file->truncate(end));
  return file->sync();
}

// Shrinks the reserve file until kLeftFreeBytes are free, unless it is below its minimum size.
void leave_some_free(io::FileSystem& files, const std::string& path, ReserveFile& reserve) {
  const uint64_t before = reserve.bytes_left();
  if (before < kReserveFileBytesMin) return;
  const auto space = files.space(path);
  if (!space.ok()) return;
  (void)reserve.with_space(ReserveFile::Use::kFile, kSegmentBlockBytes, [&]() -> Status {
    if (space->available_bytes + (before - reserve.bytes_left()) >= kLeftFreeBytes) return {};
    return Error(Code::kNoSpace, "too little is free");
  });
}

}  // namespace

Result<bool> free_space_to_open(io::FileSystem& files, const std::string& index_path,
                                ReserveFile& reserve) {
  const auto names = files.list(index_path);
  if (!names.ok()) return false;  // a new index
  for (const std::string& name : *names) {
    // Zeros that a program of format 1 kept for its next logs.
    if (name.starts_with("spare-")) (void)files.remove_file(io::join_path(index_path, name));
  }
  leave_some_free(files, index_path, reserve);
  TRY_ASSIGN(const Logs logs, survey_logs(files, index_path, *names));
  TRY_ASSIGN(const io::Space space, files.space(index_path));
  const uint64_t usable_bytes = space.available_bytes + reserve.bytes_left();
  if (usable_bytes >= 2 * logs.bytes + kOpeningBytes) return false;
  reserve.set_scarce();
  for (const std::string& name : *names) {
    // Earlier releases left RocksDB's options there, which nothing reads.
    if (name == kReserveFileName || name.starts_with("OPTIONS-")) {
      (void)files.remove_file(io::join_path(index_path, name));  // there may be space without it
    }
  }
  if (!logs.newest.empty()) TRY(cut_zeros(files, logs.newest));
  return true;
}

Status reserve_space_to_open(io::FileSystem& files, const std::string& index_path) {
  const std::string path = io::join_path(index_path, kReserveFileName);
  const auto there = files.info(path);
  // A sparse copy of the file reserves no space.
  const bool whole = there.ok() && there->size_bytes == kOpeningReserveBytes &&
                     there->allocated_bytes >= kOpeningReserveBytes;
  if (whole) return {};
  // Always a new file: through a link, the zeros would replace another file's bytes.
  (void)files.remove_file(path);
  const io::OpenOptions how{.write = true, .create = true, .exclusive = true};
  TRY_ASSIGN(const auto file, files.open(path, how));
  TRY(file->write_at(0, ByteVector(kOpeningReserveBytes)));
  TRY(file->sync_data());
  return files.sync_directory(index_path);
}

}  // namespace strata::drive
