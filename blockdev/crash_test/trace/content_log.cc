// Reads files, and compares them with the bytes in the recording.
#include "blockdev/crash_test/trace/content_log.h"

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/runtime/harness/worker.h"

namespace strata::crash_test {
namespace {

constexpr uint64_t kComparedPageBytes = 4096;
// Reads start small after a hole, and grow while there is data.
constexpr uint64_t kComparedBytesMin = 16 * kKiB;
constexpr uint64_t kComparedBytesMax = kMiB;

// A long write becomes several events, which are divided between blocks of any size.
uint64_t event_bytes_at(uint64_t offset, uint64_t length) {
  return std::min(length, kEventDataBytesMax - offset % kEventDataBytesMax);
}

MutableBytes front_of_buffer(ByteVector& buffer, uint64_t length) {
  if (buffer.size() < length) buffer.resize(length);
  return MutableBytes(buffer).first(length);
}

Error unreadable_file(int error, const HeldFile& file) {
  return errno_error(error, "reading " + escape_text(file.path()));
}

}  // namespace

bool ContentLog::allows_size(uint64_t size) {
  if (size <= kTracedFileBytesMax) return true;
  writer_.fail_unless(Error(
      Code::kTooLarge, "a file in the folder is larger than " + format_size(kTracedFileBytesMax)));
  return false;
}

void ContentLog::resize(InodeId inode, uint64_t size) {
  FileContent& content = files_[inode];
  if (size == content.size || !allows_size(size)) return;
  writer_.add_event({.effect = Effect::kResize, .inode = inode, .length = size});
  if (size < content.size) content.extents.unmap(size, content.size - size);
  content.size = size;
}

void ContentLog::zero(InodeId inode, FileRange range) {
  FileContent& content = files_[inode];
  if (range.length == 0 || range.offset >= content.size) return;
  const uint64_t length = std::min(range.length, content.size - range.offset);
  writer_.add_event(
      {.effect = Effect::kZero, .inode = inode, .offset = range.offset, .length = length});
  content.extents.unmap(range.offset, length);
}

void ContentLog::write(InodeId inode, uint64_t offset, Bytes data, bool synchronous) {
  FileContent& content = files_[inode];
  while (!data.empty() && allows_size(offset + data.size())) {
    const uint64_t length = event_bytes_at(offset, data.size());
    const FileEvent event{.effect = Effect::kWrite,
                          .synchronous = synchronous,
                          .inode = inode,
                          .offset = offset,
                          .length = length};
    content.extents.map(offset, {length, writer_.add_event(event, data.first(length))});
    offset += length;
    data = data.subspan(length);
    content.size = std::max(content.size, offset);
  }
}

HeldFile ContentLog::open_readable(const HeldFile& file) {
  HeldFile readable = file.for_reading();
  if (!readable.exists()) writer_.fail_unless(unreadable_file(errno, file));
  return readable;
}

// Empty at the end of the file, and after any error.
Bytes ContentLog::read_real(const HeldFile& readable, FileRange range) {
  writer_.fail_unless(harness::check_interrupt());
  if (!writer_.status().ok()) return {};
  const MutableBytes into = front_of_buffer(real_, range.length);
  const ssize_t got =
      pread(readable.descriptor.get(), into.data(), into.size(), static_cast<off_t>(range.offset));
  if (got < 0) writer_.fail_unless(unreadable_file(errno, readable));
  return into.first(std::max<ssize_t>(got, 0));
}

Bytes ContentLog::read_recorded(InodeId inode, FileRange range) {
  const MutableBytes into = front_of_buffer(recorded_, range.length);
  std::memset(into.data(), 0, into.size());
  const ExtentMap& extents = files_[inode].extents;
  for (auto at = extents.first_from(range.offset);
       at != extents.pieces().end() && at->first < range.end(); ++at) {
    const uint64_t start = std::max(at->first, range.offset);
    const uint64_t end = std::min(at->first + at->second.length, range.end());
    writer_.read(at->second.position + start - at->first,
                 into.subspan(start - range.offset, end - start));
  }
  return into;
}

void ContentLog::read_back(InodeId inode, const HeldFile& file, FileRange range, bool synchronous) {
  const HeldFile readable = open_readable(file);
  for (uint64_t at = range.offset; at < range.end();) {
    const Bytes data = read_real(readable, {at, event_bytes_at(at, range.end() - at)});
    if (data.empty()) return;
    write(inode, at, data, synchronous);
    at += data.size();
  }
}

void ContentLog::compare(InodeId inode, const HeldFile& file, FileRange range) {
  const auto size = static_cast<uint64_t>(file.current_info().st_size);
  if (range.offset < size) {
    range.length = std::min(range.length, size - range.offset);
    compare_range(inode, open_readable(file), range, true);
  }
  resize(inode, size);
}

uint64_t ContentLog::compare_pages(InodeId inode, const HeldFile& readable, FileRange range) {
  if (range.offset >= size_of(inode)) return 0;
  range.length = std::min(range.length, size_of(inode) - range.offset);
  return compare_range(inode, readable, range, false);
}

// Skips what is a hole both in the file and in the recording.
uint64_t ContentLog::next_data(InodeId inode, const HeldFile& readable, uint64_t offset) {
  const ExtentMap& extents = files_[inode].extents;
  const auto piece = extents.first_from(offset);
  uint64_t next = piece == extents.pieces().end() ? UINT64_MAX : piece->first;
  if (next <= offset) return offset;
  const off_t real = lseek(readable.descriptor.get(), static_cast<off_t>(offset), SEEK_DATA);
  if (real < 0 && errno != ENXIO) return offset;
  if (real >= 0) next = std::min<uint64_t>(next, real);
  return std::max(offset, round_down(next, kComparedPageBytes));
}

uint64_t ContentLog::compare_range(InodeId inode, const HeldFile& readable, FileRange range,
                                   bool joins_pages) {
  uint64_t total = 0;
  uint64_t step = kComparedBytesMin;
  for (uint64_t at = range.offset; at < range.end();) {
    const uint64_t start = next_data(inode, readable, at);
    if (start >= range.end()) break;
    step = start == at ? std::min(2 * step, kComparedBytesMax) : kComparedBytesMin;
    // Ending at a multiple of the step keeps large blocks in one event.
    const Bytes real =
        read_real(readable, {start, std::min(step - start % step, range.end() - start)});
    if (real.empty()) break;
    write_differences(inode, start, real, joins_pages);
    total += real.size();
    at = start + real.size();
  }
  return total;
}

void ContentLog::write_differences(InodeId inode, uint64_t offset, Bytes real, bool joins_pages) {
  const Bytes recorded = read_recorded(inode, {offset, real.size()});
  const auto page_end = [&](size_t at) { return std::min(at + kComparedPageBytes, real.size()); };
  const auto differs = [&](size_t at) {
    return at < real.size() && std::memcmp(&real[at], &recorded[at], page_end(at) - at) != 0;
  };
  for (size_t start = 0, end = 0; start < real.size(); start = end) {
    end = page_end(start);
    if (!differs(start)) continue;
    while (joins_pages && differs(end)) end = page_end(end);
    write(inode, offset + start, real.subspan(start, end - start), false);
  }
}

}  // namespace strata::crash_test
