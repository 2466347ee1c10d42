// Decodes and verifies the entries of a recording of system calls.
#include "blockdev/crash_test/trace/call_recording.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <array>
#include <bit>
#include <set>

#include "blockdev/crash_test/trace/call_format.h"
#include "blockdev/crash_test/trace/event_validator.h"
#include "blockdev/crash_test/trace/recording_io.h"
#include "common/base/digest/crc32c.h"
#include "common/base/escape.h"
#include "common/base/strings.h"

namespace strata::crash_test {
namespace {

constexpr uint32_t kStoredFileTypes[] = {S_IFREG, S_IFDIR, S_IFLNK, S_IFIFO, S_IFSOCK};

bool has_calls_magic(int file) {
  std::array<std::byte, kCallsMagic.size()> line{};
  return read_exactly(file, 0, line).ok() && as_text(line) == kCallsMagic;
}

// Root may replay a stranger's recording, which must not plant a program that runs as root.
uint32_t without_set_id(uint32_t mode) {
  return S_ISDIR(mode) ? mode : mode & ~uint32_t{S_ISUID | S_ISGID};
}

class CallReader {
 public:
  explicit CallReader(CallRecording& into) : out_(into), validator_(into.log) {}

  Status read_all() {
    if (!has_calls_magic(out_.file.get())) {
      return Error(Code::kCorrupt,
                   "it is not a recording of system calls by this version of strata");
    }
    for (uint64_t count = 0; count < kCallEntriesMax; ++count) {
      TRY_ASSIGN(const CallEntry kind, read_entry());
      if ((count == 0) != (kind == CallEntry::kBlockSize) || !take(kind)) {
        return damaged("an entry is not valid, or is misplaced");
      }
      if (kind == CallEntry::kEnd) return {};
    }
    return damaged("too many entries");
  }

 private:
  [[nodiscard]] Error damaged(std::string_view what) const {
    return Error(Code::kCorrupt, fmt::format("the recording is damaged at byte {}: {}", at_, what));
  }

  Result<CallEntry> read_entry() {
    at_ = next_;
    std::array<std::byte, kCallHeadBytes> head{};
    TRY(read_exactly(out_.file.get(), at_, head));
    const auto length = load_little<uint32_t>(head.data() + 8);
    if (length > kEventFieldsBytes + kEventDataBytesMax) return damaged("an entry is too long");
    next_ = at_ + head.size() + length;
    if (next_ > out_.bytes) return damaged("it is cut short");
    if (buffer_.size() < length) buffer_.resize(length);
    rest_ = MutableBytes(buffer_).first(length);
    TRY(read_exactly(out_.file.get(), at_ + head.size(), rest_));
    checksum_ = digest::crc32c(Bytes(head).subspan(4), checksum_);
    if (!rest_.empty()) checksum_ = digest::crc32c(rest_, checksum_);
    if (checksum_ != load_little<uint32_t>(head.data())) return damaged("a checksum is wrong");
    return static_cast<CallEntry>(load_little<uint32_t>(head.data() + 4));
  }

  template <typename Number>
  void take_number(Number& number) {
    number = load_little<Number>(rest_.data());
    rest_ = rest_.subspan(sizeof number);
  }

  bool take_text(std::string& text) {
    text = to_string(rest_);
    text_bytes_ += text.size();
    return text.size() <= kCallTextBytesMax && text_bytes_ <= kAllCallTextsBytesMax &&
           text.find('\0') == std::string::npos;
  }

  bool take(CallEntry kind) {
    switch (kind) {
      case CallEntry::kBlockSize:
        if (rest_.size() == sizeof out_.block_bytes) take_number(out_.block_bytes);
        return std::has_single_bit(out_.block_bytes) && out_.block_bytes >= 512 &&
               out_.block_bytes <= kMiB;
      case CallEntry::kText:
        return take_text(out_.log.texts.emplace_back());
      case CallEntry::kInode:
        return rest_.size() >= kInodeFieldsBytes && take_inode();
      case CallEntry::kEvent:
        return rest_.size() >= kEventFieldsBytes && take_event();
      case CallEntry::kBegin:
        return rest_.empty() && !out_.log.inodes.empty() && !std::exchange(begun_, true);
      case CallEntry::kUnseen:
        if (rest_.size() > kCallTextBytesMax) return false;
        out_.unseen.push_back(escape_text(as_text(rest_)));
        return out_.unseen.size() <= kUnseenSentencesMax;
      case CallEntry::kEnd:
        return rest_.empty() && begun_ && next_ == out_.bytes && texts_are_distinct();
    }
    return false;
  }

  // Otherwise a folder could have one name twice: for a symbolic link, and for a folder.
  [[nodiscard]] bool texts_are_distinct() const {
    const std::vector<std::string>& texts = out_.log.texts;
    return std::set<std::string_view>(texts.begin(), texts.end()).size() == texts.size();
  }

  bool take_inode() {
    Inode& inode = out_.log.inodes.emplace_back();
    for (uint32_t* field : {&inode.mode, &inode.uid, &inode.gid}) take_number(*field);
    inode.mode = without_set_id(inode.mode);
    return take_text(inode.link_target) && S_ISLNK(inode.mode) != inode.link_target.empty() &&
           is_one_of(inode.mode & ~uint32_t{ALLPERMS}, kStoredFileTypes) &&
           S_ISDIR(out_.log.inodes[kRootInode].mode);
  }

  bool take_event() {
    uint8_t effect = 0;
    uint8_t flag = 0;
    take_number(effect);
    take_number(flag);
    FileEvent event{.effect = static_cast<Effect>(effect), .synchronous = flag == 1};
    for_event_numbers(event, [this](auto& number) { take_number(number); });
    const bool has_data = event.effect == Effect::kWrite;
    if (flag > 1 || rest_.size() != (has_data ? event.length : 0) ||
        (event.effect == Effect::kMark && !begun_) || !validator_.accept(event)) {
      return false;
    }
    if (has_data) event.position = next_ - rest_.size();
    if (event.effect == Effect::kAttributes) {
      event.offset = without_set_id(static_cast<uint32_t>(event.offset));
    }
    // A mark's text is stored once, but the checker gets it each time.
    if (event.effect == Effect::kMark) mark_bytes_ += out_.log.texts[event.text].size();
    (begun_ ? out_.log.workload : out_.log.setup).push_back(event);
    return mark_bytes_ <= kAllCallTextsBytesMax;
  }

  CallRecording& out_;
  EventValidator validator_;
  ByteVector buffer_;
  MutableBytes rest_;  // what is not yet decoded of the last entry
  uint64_t at_ = 0;
  uint64_t next_ = kCallsMagic.size();
  uint64_t text_bytes_ = 0;
  uint64_t mark_bytes_ = 0;
  uint32_t checksum_ = 0;
  bool begun_ = false;
};

}  // namespace

Result<CallRecording> CallRecording::open(const std::string& path) {
  CallRecording out;
  TRY_ASSIGN(out.bytes, open_recording_file(path, out.file));
  const Status read = CallReader(out).read_all();
  if (!read.ok()) return read.error().with_context(path);
  return out;
}

bool is_call_recording(const std::string& path) {
  UniqueFd file;
  return open_recording_file(path, file).ok() && has_calls_magic(file.get());
}

}  // namespace strata::crash_test
