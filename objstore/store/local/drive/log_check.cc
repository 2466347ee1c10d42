// Scans write-ahead logs to tell a torn tail from damage, and truncates the tail.
#include "objstore/store/local/drive/log_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <vector>

#include "common/base/parse.h"
#include "objstore/store/local/drive/index.h"
#include "objstore/store/local/drive/log_fragment.h"

namespace strata::drive {

namespace {

// Walks the fragments of one log file and looks for damage in front of flushed records.
class LogWalk {
 public:
  explicit LogWalk(std::optional<uint64_t> bad_at) : bad_at_(bad_at) {}

  // Returns true if the damage is in flushed data.
  bool block(Bytes block, uint64_t offset) {
    size_t at = 0;
    while (at + kFragmentHeaderBytes <= block.size()) {
      const Bytes rest = block.subspan(at);
      if (const auto length = valid_fragment(rest)) {
        if (zeros_at_ && !bad_at_) bad_at_ = zeros_at_;  // no end: something follows
        if (take(rest.subspan(kFragmentHeaderBytes, *length), static_cast<FragmentType>(rest[6])))
          return true;
        at += kFragmentHeaderBytes + *length;
        continue;
      }
      if (std::ranges::all_of(rest, [](std::byte b) { return b == std::byte{0}; })) {
        if (!zeros_at_) zeros_at_ = offset + at;
        break;
      }
      // The framing is lost: the next fragment may begin at any offset.
      if (!bad_at_) bad_at_ = offset + at;
      in_record_ = false;
      ++at;
    }
    return false;
  }
  // The file ends; a record that is not whole is bad.
  void end(uint64_t offset) {
    if (in_record_ && !bad_at_) bad_at_ = offset;
    in_record_ = false;
  }
  [[nodiscard]] std::optional<uint64_t> bad_at() const { return bad_at_; }

 private:
  bool take(Bytes data, FragmentType type) {
    const bool begins = type == FragmentType::kFull || type == FragmentType::kFirst;
    if (begins) {
      tail_.clear();
      in_record_ = true;
    }
    if (!in_record_) return false;  // the end of a record whose beginning was bad
    tail_.append(as_text(data.last(std::min(data.size(), kAllBeforeFlushed.size()))));
    if (type != FragmentType::kFull && type != FragmentType::kLast) return false;
    in_record_ = false;
    return bad_at_ && tail_.ends_with(kAllBeforeFlushed);
  }

  std::optional<uint64_t> bad_at_;
  std::optional<uint64_t> zeros_at_;  // where the first block's rest that is all zeros begins
  bool in_record_ = false;
  std::string tail_;  // the last bytes of each fragment of the record
};

Error damaged_log(const std::string& path, uint64_t at) {
  return Error(Code::kCorrupt, kReasonIndexDamaged,
               fmt::format("the write-ahead log {} is damaged at byte {}, in front of records that "
                           "were flushed after it",
                           path, at));
}

}  // namespace

Result<std::optional<TornEnd>> check_logs(io::FileSystem& files, const std::string& index_path) {
  std::optional<TornEnd> torn;
  const auto names = files.list(index_path);
  if (!names.ok()) {
    if (names.error().code == Code::kNotFound) return torn;
    return names.error();
  }
  std::vector<std::pair<uint64_t, std::string>> logs;
  for (const std::string& name : *names) {
    if (!name.ends_with(".log")) continue;
    const auto number = parse_u64(name.substr(0, name.size() - 4));
    if (number) logs.emplace_back(*number, io::join_path(index_path, name));
  }
  std::ranges::sort(logs);
  std::optional<uint64_t> bad_at;
  std::string bad_path;
  ByteVector block(kLogBlockBytes);
  for (const auto& [number, path] : logs) {
    TRY_ASSIGN(const auto file, files.open(path, {}));
    LogWalk walk(bad_at);
    uint64_t offset = 0;
    for (; offset < kCheckedLogBytesMax; offset += kLogBlockBytes) {
      TRY_ASSIGN(const size_t got, file->read_at(offset, block));
      // Recycled, compressed and chained logs begin with a type of their own.
      const Bytes read = Bytes(block).first(got);
      if (offset == 0 && !valid_fragment(read) && valid_fragment(read, UINT8_MAX)) {
        return newer_index(path + " has records of an unknown type");
      }
      const bool proven = walk.block(read, offset);
      if (!bad_at && walk.bad_at()) bad_path = path;
      bad_at = walk.bad_at();
      if (proven) return damaged_log(bad_path, *bad_at);
      if (got < kLogBlockBytes) break;
    }
    walk.end(offset);
    if (!bad_at && walk.bad_at()) bad_path = path;
    bad_at = walk.bad_at();
  }
  // Only the newest can be torn: the ones before it were whole when it began.
  if (bad_at && bad_path == logs.back().second) torn = {.path = bad_path, .offset = *bad_at};
  return torn;
}

Status cut_off(io::FileSystem& files, const TornEnd& end) {
  TRY_ASSIGN(const auto file, files.open(end.path, {.write = true}));
  TRY_ASSIGN(const uint64_t size, file->size());
  if (end.offset >= size) return {};
  TRY(file->truncate(end.offset));
  return file->sync();
}

}  // namespace strata::drive
