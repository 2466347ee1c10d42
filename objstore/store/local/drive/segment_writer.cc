// Buffers, preallocates, writes and flushes the newest segment.
#include "objstore/store/local/drive/segment_writer.h"

#include <algorithm>
#include <cstring>
#include <optional>
#include <utility>

#include "common/base/check.h"
#include "common/base/digest/crc32c.h"
#include "common/runtime/io/filesystem_traits.h"

namespace strata::drive {

namespace {

constexpr uint64_t kSegmentBufferBytes = kMiB;
// The minimum preallocation. It grows with the amount written, up to a quarter of a segment or the
// buffer's size, so a lightly used store stays small.
constexpr uint64_t kPreparedBytesMin = 64 * kKiB;
// Records that are smaller than this on average are written over zeros.
constexpr uint64_t kZeroedRecordBytesMax = 24 * kKiB;
// Extra space allocated for later writes, when a write finds the disk full.
constexpr uint64_t kAheadOnFullDiskBytes = 128 * kKiB;

// Never written, so it takes no memory.
alignas(kSegmentBlockBytes) std::array<std::byte, kSegmentBufferBytes> segment_zeros;

constexpr uint64_t blocks_up(uint64_t bytes) {
  return round_up(bytes, kSegmentBlockBytes);
}
constexpr uint64_t blocks_down(uint64_t bytes) {
  return round_down(bytes, kSegmentBlockBytes);
}

uint64_t sum_of_sizes(std::span<const std::string_view> values) {
  uint64_t bytes = 0;
  for (const std::string_view value : values) bytes += value.size();
  return bytes;
}

// Reads a block until two reads agree on its first bytes: they are going to be written back.
Status read_twice(io::File& file, uint64_t offset, size_t bytes, MutableBytes block) {
  constexpr int kReadsMax = 8;
  std::optional<std::string> before;
  for (int reads = 0; reads < kReadsMax; ++reads) {
    TRY_ASSIGN(const size_t got, file.read_at(offset, block));
    if (got < bytes) continue;
    const std::string_view now = as_text(Bytes(block).first(bytes));
    if (before == now) return {};
    before = std::string(now);
  }
  return Error(Code::kIo, "the last block of the newest segment reads differently each time");
}

bool is_transient(const Error& error) {
  return error.code == Code::kNoSpace || error.code == Code::kBusy;
}

}  // namespace

SegmentWriter::SegmentWriter(SegmentFiles& segments, uint64_t segment_bytes, ReserveFile* reserve)
    : segments_(segments),
      segment_bytes_(segment_bytes),
      buffer_bytes_(std::min(kSegmentBufferBytes, blocks_up(segment_bytes))),
      reserve_(reserve),
      buffer_(allocate_aligned(buffer_bytes_)) {}

void SegmentWriter::take() {
  const auto before = holder_.id.exchange(std::this_thread::get_id(), std::memory_order_relaxed);
  CHECK(before == std::thread::id(), "an index has one writer at a time");
}

void SegmentWriter::release() {
  check_thread();
  holder_.id.store({}, std::memory_order_relaxed);
}

bool SegmentWriter::is_held_here() const noexcept {
  return holder_.id.load(std::memory_order_relaxed) == std::this_thread::get_id();
}

void SegmentWriter::check_thread() const {
  CHECK(is_held_here(), "only the index's writer reaches its segments");
}

Result<std::shared_ptr<io::File>> SegmentWriter::open(uint32_t number) {
  std::shared_ptr<io::File> file;
  const auto make = [&]() -> Status {
    TRY_ASSIGN(file, segments_.files().open(segments_.path(number),
                                            {.write = true, .create = true, .direct = true}));
    return {};
  };
  TRY(reserve_ == nullptr
          ? make()
          : reserve_->with_space(ReserveFile::Use::kFile, kSegmentBlockBytes, make));
  TRY(segments_.files().sync_directory(segments_.folder()));
  return file;
}

Status SegmentWriter::start(SegmentPoint end) {
  check_thread();
  TRY_ASSIGN(std::shared_ptr<io::File> file, open(end.segment));
  if (end.offset > 0) {
    const MutableBytes last_block(buffer_.get(), kSegmentBlockBytes);
    TRY(read_twice(*file, blocks_down(end.offset), end.offset % kSegmentBlockBytes, last_block));
  }
  TRY(file->truncate(end.offset));
  TRY(file->sync());
  flag_flushes_ = file->descriptor() < 0 || io::flushes_flagged_writes(file->descriptor());
  begin(end.segment, std::move(file), end.offset);
  return {};
}

void SegmentWriter::begin(uint32_t number, std::shared_ptr<io::File> file, uint64_t end) {
  segments_.set_newest(number);
  started_at_ = handed_ = allocated_ = prepared_ = end;
  const MutexLock lock(mutex_);
  file_.swap(file);
  number_ = number;
  base_ = blocks_down(end);
  end_ = written_ = flushed_ = end;
}

void SegmentWriter::close() {
  const MutexLock lock(mutex_);
  file_.reset();
  failure_ = Error(Code::kClosed, "the index has been closed");
}

Status SegmentWriter::checked(Status outcome) {
  const MutexLock lock(mutex_);
  if (failure_.ok()) failure_ = std::move(outcome);
  return failure_;
}

Result<SegmentPoint> SegmentWriter::append(const Record& record) {
  check_thread();
  TRY(checked({}));
  const uint64_t bytes = record_bytes(record.operations.size(), sum_of_sizes(record.values));
  if (own_end() >= segment_bytes_) {
    TRY(end_segment());
    busy_ = true;
  }
  if (own_end() + bytes + kRecordHeaderBytes > kSegmentBytesLimit) {
    return Error(Code::kBusy, "no file can be made for the next segment");
  }
  recent_bytes_ += bytes;
  ++recent_records_;
  if (own_end() + bytes > own_base() + buffer_bytes_) make_buffer_space();
  if (own_end() + bytes > prepared_) TRY(prepare(bytes));
  const SegmentPoint at = newest();
  TRY(add(record, false));
  return at;
}

Status SegmentWriter::add(const Record& record, bool last) {
  RecordHeader header{.last = last,
                      .operation_bytes = static_cast<uint32_t>(record.operations.size()),
                      .value_bytes = static_cast<uint32_t>(sum_of_sizes(record.values)),
                      .operation_sum = digest::crc32c(as_bytes(record.operations))};
  for (const std::string_view value : record.values) {
    header.value_sum = digest::crc32c(as_bytes(value), header.value_sum);
  }
  {
    const MutexLock lock(mutex_);
    header.flushed = static_cast<uint32_t>(flushed_);
  }
  TRY(copy(encode_header(header, newest())));
  TRY(copy(as_bytes(record.operations)));
  prefetch_ = prefetch_ || record.prefetch;
  for (const std::string_view value : record.values) TRY(copy(as_bytes(value)));
  return copy(Bytes(segment_zeros).first(round_up(own_end(), kRecordAlignment) - own_end()));
}

Status SegmentWriter::copy(Bytes bytes) {
  while (!bytes.empty()) {
    if (own_end() == own_base() + buffer_bytes_) {
      const bool prefetch = prefetch_;
      TRY(write_blocks(false));
      make_buffer_space();
      prefetch_ = prefetch;
    }
    const uint64_t fits = std::min<uint64_t>(bytes.size(), own_base() + buffer_bytes_ - own_end());
    std::memcpy(buffer_.get() + (own_end() - own_base()), bytes.data(), fits);
    bytes = bytes.subspan(fits);
    const MutexLock lock(mutex_);
    end_ += fits;
  }
  return {};
}

// All that the buffer holds has been written. Its whole blocks never change again.
void SegmentWriter::make_buffer_space() {
  const uint64_t kept_from = blocks_down(own_end());
  if (std::exchange(prefetch_, false)) segments_.prefetch(own_number(), own_base(), kept_from);
  const MutexLock lock(mutex_);
  std::memmove(buffer_.get(), buffer_.get() + (kept_from - base_), end_ - kept_from);
  base_ = kept_from;
}

// Preallocates or zero-fills space ahead. This is only an optimisation, skipped on a full disk.
Status SegmentWriter::prepare(uint64_t bytes) {
  const bool small = recent_bytes_ < recent_records_ * kZeroedRecordBytesMax;
  recent_bytes_ = recent_records_ = 0;
  const uint64_t ahead_max = std::min(buffer_bytes_, segment_bytes_ / 4);
  const uint64_t ahead =
      busy_ ? ahead_max : std::min(std::max(own_end() - started_at_, kPreparedBytesMin), ahead_max);
  const uint64_t from = blocks_up(std::max(prepared_, own_end()));
  prepared_ = blocks_up(std::max(own_end() + bytes, std::min(own_end() + ahead, segment_bytes_)));
  if (own_file()->is_temporary()) return {};  // it would only make flushes cheaper
  const uint64_t unallocated = segment_bytes_ - std::min(segment_bytes_, allocated_);
  if (reserve_ != nullptr && !reserve_->may_allocate_ahead(unallocated)) return {};
  Status done;
  if (prepared_ > allocated_) {
    // All of a busy segment at once, so that the filesystem has few extents to keep track of.
    const uint64_t to = ahead == ahead_max ? std::max(prepared_, segment_bytes_) : prepared_;
    const uint64_t at = std::max(allocated_, own_end());
    done = own_file()->allocate(at, to - at);
    if (done.ok()) allocated_ = to;
  }
  if (done.ok() && small && prepared_ > from && prepared_ - from <= segment_zeros.size()) {
    done = own_file()->write_at(from, Bytes(segment_zeros).first(prepared_ - from));
    if (done.ok()) {
      const MutexLock flushing(flush_mutex_);
      return checked(own_file()->sync_data());
    }
  }
  return done.ok() || is_transient(done.error()) ? Status() : checked(done);
}

bool SegmentWriter::takes_at_once(uint64_t bytes) const {
  const MutexLock lock(mutex_);
  return is_ready_up_to(end_ + bytes) && failure_.ok() && flushed_ == end_ &&
         end_ < segment_bytes_ && end_ + bytes <= base_ + buffer_bytes_;
}

SegmentWriter::Blocks SegmentWriter::unwritten() {
  check_thread();
  const uint64_t from = blocks_down(handed_);
  std::memset(buffer_.get() + (own_end() - own_base()), 0, blocks_up(own_end()) - own_end());
  return {.file = own_file(),
          .offset = from,
          .bytes = Bytes(buffer_.get() + (from - own_base()), blocks_up(own_end()) - from)};
}

void SegmentWriter::note_written(bool stable) {
  handed_ = own_end();
  const MutexLock lock(mutex_);
  written_ = end_;
  if (stable) flushed_ = end_;
}

Result<bool> SegmentWriter::wrote(const Status& outcome) {
  check_thread();
  if (!outcome.ok() && outcome.error().code == Code::kNoSpace) return false;
  TRY(checked(outcome));
  note_written(true);
  return true;
}

Status SegmentWriter::write_out(bool stable) {
  check_thread();
  if (own_written() == own_end()) return stable ? flush() : checked({});
  // A stable write makes only its own data durable: earlier writes may still be in the device's
  // cache.
  bool alone = false;
  {
    const MutexLock lock(mutex_);
    TRY(failure_);
    alone = stable && flushed_ == handed_;
  }
  TRY(write_blocks(alone));
  note_written(alone);
  return stable && !alone ? flush() : Status();
}

Status SegmentWriter::write_blocks(bool stable) {
  if (handed_ == own_end()) return {};
  const Blocks blocks = unwritten();
  const uint64_t wanted = blocks.bytes.size() + kAheadOnFullDiskBytes;
  bool again = false;
  const auto write = [&] {
    // What the reserve gave up is allocated at once, before another program can take it.
    if (std::exchange(again, true)) (void)blocks.file->allocate(blocks.offset, wanted);
    return stable ? blocks.file->write_stable_at(blocks.offset, blocks.bytes)
                  : blocks.file->write_at(blocks.offset, blocks.bytes);
  };
  TRY(checked(reserve_ == nullptr ? write()
                                  : reserve_->with_space(ReserveFile::Use::kLog, wanted, write)));
  handed_ = own_end();
  return {};
}

Status SegmentWriter::flush() {
  const MutexLock flushing(flush_mutex_);
  UniqueLock lock(mutex_);
  if (!failure_.ok() || flushed_ == written_) return failure_;
  const std::shared_ptr<io::File> file = file_;
  const uint64_t covered = written_;
  lock.unlock();
  TRY(checked(file->sync_data()));
  lock.lock();
  if (file == file_) flushed_ = std::max(flushed_, covered);
  return {};
}

// Creates the next file first, so that a final record without a next file proves a lost segment.
Status SegmentWriter::end_segment() {
  check_thread();
  TRY(write_out(true));
  auto next = open(own_number() + 1);
  if (!next.ok()) return is_transient(next.error()) ? Status() : checked(next.error());
  TRY(add({}, true));
  TRY(write_out(true));
  // Space behind the records is only wasted if this fails or is lost.
  (void)own_file()->truncate(blocks_up(own_end()));
  if (std::exchange(prefetch_, false)) segments_.prefetch(own_number(), own_base(), own_end());
  busy_ = false;
  begin(own_number() + 1, std::move(next).value(), 0);
  return {};
}

SegmentPoint SegmentWriter::flushed() const {
  const MutexLock lock(mutex_);
  return {number_, static_cast<uint32_t>(flushed_)};
}

SegmentPoint SegmentWriter::newest() const {
  const MutexLock lock(mutex_);
  return {number_, static_cast<uint32_t>(end_)};
}

size_t SegmentWriter::read_end(SegmentPoint at, MutableBytes out) const {
  const MutexLock lock(mutex_);
  const uint64_t to = at.offset + out.size();
  if (at.segment != number_ || to <= base_ || to > end_) return out.size();
  const uint64_t from = std::max<uint64_t>(at.offset, base_);
  std::memcpy(out.data() + (from - at.offset), buffer_.get() + (from - base_), to - from);
  return from - at.offset;
}

}  // namespace strata::drive
