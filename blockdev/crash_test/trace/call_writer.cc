// Encodes the entries of a recording of system calls, within the limits that its reader has.
#include "blockdev/crash_test/trace/call_writer.h"

#include <fmt/format.h>

#include <array>

#include "blockdev/crash_test/trace/recording_io.h"
#include "common/base/digest/crc32c.h"
#include "common/base/parse.h"

namespace strata::crash_test {
namespace {

template <typename Number>
std::string stored_number(Number number) {
  std::array<std::byte, sizeof number> bytes{};
  store_little(bytes.data(), number);
  return to_string(bytes);
}

}  // namespace

CallWriter::CallWriter(int file, uint32_t block_bytes)
    : file_(file), status_(write_both(file, 0, as_bytes(kCallsMagic), {})) {
  append(CallEntry::kBlockSize, stored_number(block_bytes));
}

uint32_t CallWriter::text(const std::string& text) {
  const auto [entry, is_new] = texts_.try_emplace(text, static_cast<uint32_t>(texts_.size()));
  if (is_new) {
    text_bytes_ += text.size();
    append(CallEntry::kText, text);
  }
  return entry->second;
}

void CallWriter::add_inode(const Inode& inode) {
  text_bytes_ += inode.link_target.size();
  append(CallEntry::kInode,
         stored_number(inode.mode) + stored_number(inode.uid) + stored_number(inode.gid),
         as_bytes(inode.link_target));
}

uint64_t CallWriter::add_event(FileEvent event, Bytes data) {
  if (event.effect != Effect::kMark) event.text = text(call_);
  std::string fields = {static_cast<char>(event.effect), static_cast<char>(event.synchronous)};
  for_event_numbers(event, [&fields](auto number) { fields += stored_number(number); });
  const uint64_t position = bytes_ + kCallHeadBytes + fields.size();
  append(CallEntry::kEvent, fields, data);
  ++events_;
  return position;
}

void CallWriter::add_mark(const std::string& mark) {
  text_bytes_ += mark.size();
  add_event({.effect = Effect::kMark, .text = text(mark)});
}

void CallWriter::begin(uint64_t limit_bytes) {
  append(CallEntry::kBegin, {});
  setup_bytes_ = bytes_;
  limit_bytes_ = limit_bytes;
}

void CallWriter::finish(const std::vector<std::string>& unseen) {
  for (const std::string& sentence : unseen) append(CallEntry::kUnseen, sentence);
  append(CallEntry::kEnd, {});
}

void CallWriter::read(uint64_t position, MutableBytes into) {
  if (status_.ok()) status_ = read_exactly(file_, position, into);
}

void CallWriter::fail_unless(const Status& done) {
  if (status_.ok()) status_ = done;
}

void CallWriter::append(CallEntry kind, std::string_view fields, Bytes data) {
  const auto length = static_cast<uint32_t>(fields.size() + data.size());
  const uint64_t end = bytes_ + kCallHeadBytes + length;
  if (end - setup_bytes_ > limit_bytes_) fail_unless(recording_is_full(limit_bytes_));
  if (++entries_ > kCallEntriesMax || text_bytes_ > kAllCallTextsBytesMax) {
    fail_unless(
        Error(Code::kNoSpace, fmt::format("the recording is full: it holds {} files, calls and "
                                          "marks, and {} of names and marks; shorten the workload",
                                          kCallEntriesMax, format_size(kAllCallTextsBytesMax))));
  }
  if (!status_.ok()) return;
  std::string head = stored_number(static_cast<uint32_t>(kind)) + stored_number(length);
  head += fields;
  checksum_ = digest::crc32c(as_bytes(head), checksum_);
  if (!data.empty()) checksum_ = digest::crc32c(data, checksum_);
  status_ = write_both(file_, bytes_, as_bytes(stored_number(checksum_) + head), data);
  bytes_ = end;
}

}  // namespace strata::crash_test
