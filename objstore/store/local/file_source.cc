// Reads blob files from the page cache, with zero copy where possible, or by hedged disk reads.
#include "objstore/store/local/file_source.h"

#include <algorithm>
#include <optional>

#include "common/runtime/async/take_memory.h"
#include "common/runtime/io/cached_pages.h"
#include "objstore/store/local/hedged_read.h"

namespace strata::store::local {

using async::ByteSource;
using async::Task;

namespace {

// Blocks per read from the page cache: few enough to stay in the CPU cache while they are copied,
// verified and sent. After a cache miss, whole runs are read on a pool thread.
constexpr uint64_t kCachedBlocks = 4;
constexpr uint64_t kTableEntriesRead = 512;
// A shorter remainder is copied, which is cheaper than mapping it.
constexpr uint64_t kPassedBytesMin = 4 * drive::kBlockBytes;

// The blob's file on one drive, being read: by one thread at a time.
struct DriveStream {
  DriveStream(Core& owner, size_t drive) : core(owner), member(drive) {}

  // The data of these blocks, checked; into buffer. nullopt: it would need disk I/O.
  Result<std::optional<Bytes>> read_cached(uint64_t first, uint64_t count) {
    return read(first, count, [this](uint64_t offset, MutableBytes out) {
      return reader->file().read_cached(offset, out);
    });
  }
  // Puts the verified pages of this range into the empty pipe. False if that needs disk I/O or is
  // unsupported. `end`: where the whole read of the blob will end.
  Result<bool> pass_cached(uint64_t first, uint64_t count, uint64_t skip, uint64_t bytes,
                           uint64_t end, async::PagePipe& pipe) {
    TRY_ASSIGN(const bool known, know_table(first, count, [this](uint64_t at, MutableBytes out) {
                 return reader->file().read_cached(at, out);
               }));
    if (!known) return false;
    const async::PagePipe::Range range{.offset = drive::BlobLayout::block_offset(first),
                                       .length = padded_bytes_of(first, count),
                                       .skip = skip,
                                       .bytes = bytes};
    if (!pages) {
      pages.emplace(reader->file(),
                    drive::BlobLayout::block_offset(0) + round_up(end, drive::kBlockBytes));
    }
    return pipe.fill(*pages, range, [&](Bytes padded) {
      return reader->check_blocks(first, count, padded, entries_of(first, count),
                                  drive::uncached_block_checksum);
    });
  }
  // Reads and verifies the blocks from the device. May block.
  Result<Bytes> read_now(const drive::BlobName& blob, uint64_t first, uint64_t count) {
    TRY(core.drive(member).health().check());
    if (!reader) {
      TRY_ASSIGN(drive::BlobFileReader opened, core.drive(member).blobs().open(blob));
      reader.emplace(std::move(opened));
    }
    TRY_ASSIGN(const std::optional<Bytes> data,
               read(first, count, [this](uint64_t offset, MutableBytes out) {
                 auto got = reader->file().read_at(offset, out);
                 return got.ok() ? Result<std::optional<size_t>>(std::optional<size_t>(*got))
                                 : Result<std::optional<size_t>>(got.error());
               }));
    return *data;
  }

  Core& core;
  const size_t member;
  std::optional<drive::BlobFileReader> reader;
  std::optional<io::CachedPages> pages;  // of the reader's file
  ByteVector table;                      // entries of the blocks from table_first on
  uint64_t table_first = 0;
  BufferPool::Buffer buffer;

 private:
  [[nodiscard]] uint64_t bytes_of(uint64_t first, uint64_t count) const {
    return (count - 1) * drive::kBlockBytes + reader->layout().block_bytes(first + count - 1);
  }
  [[nodiscard]] uint64_t padded_bytes_of(uint64_t first, uint64_t count) const {
    return round_up(bytes_of(first, count), drive::kBlobAlignment);
  }
  [[nodiscard]] Bytes entries_of(uint64_t first, uint64_t count) const {
    return Bytes(table).subspan((first - table_first) * 8, count * 8);
  }

  // Loads these blocks' checksums into `table`. False if that would block.
  template <typename ReadAt>
  Result<bool> know_table(uint64_t first, uint64_t count, ReadAt read_at) {
    const drive::BlobLayout& layout = reader->layout();
    const uint64_t have = table.size() / 8;
    if (first >= table_first && first + count <= table_first + have) return true;
    table.resize(std::min(kTableEntriesRead, layout.blocks() - first) * 8);
    table_first = first;
    auto got = exactly(layout.table_offset() + first * 8, table, read_at);
    if (!got.ok() || !*got) table.clear();
    return got;
  }

  template <typename ReadAt>
  Result<std::optional<Bytes>> read(uint64_t first, uint64_t count, ReadAt read_at) {
    TRY_ASSIGN(const bool known, know_table(first, count, read_at));
    if (!known) return std::optional<Bytes>();
    const uint64_t padded_bytes = padded_bytes_of(first, count);
    if (!buffer || buffer.bytes().size() < padded_bytes) buffer = core.buffers.take(padded_bytes);
    const MutableBytes padded = buffer.bytes().first(padded_bytes);
    TRY_ASSIGN(const bool whole, exactly(drive::BlobLayout::block_offset(first), padded, read_at));
    if (!whole) return std::optional<Bytes>();
    TRY(reader->check_blocks(first, count, padded, entries_of(first, count)));
    return std::optional<Bytes>(padded.first(bytes_of(first, count)));
  }

  // False: it would block.
  template <typename ReadAt>
  static Result<bool> exactly(uint64_t offset, MutableBytes out, ReadAt read_at) {
    TRY_ASSIGN(const std::optional<size_t> got, read_at(offset, out));
    if (!got) return false;
    if (*got != out.size()) return Error(Code::kCorrupt, "the blob's file ends too early");
    return true;
  }
};

// A stream, with what was just read into its buffer.
struct StreamPiece {
  std::shared_ptr<DriveStream> stream;
  Bytes data;
};

class FileSource final : public ByteSource {
 public:
  FileSource(Core& core, uint64_t placement, const drive::BlobName& blob, uint64_t offset,
             uint64_t length)
      : core_(core),
        placement_(placement),
        blob_(blob),
        position_(offset),
        end_(offset + length),
        drives_(core.in_service(placement)) {}
  ~FileSource() override { give_pipe(); }
  FileSource(const FileSource&) = delete;
  FileSource& operator=(const FileSource&) = delete;

  // Reads the piece at position_ into piece_.
  Task<Status> fill() {
    if (core_.memory_is_tight()) {
      shrink_buffer();
      give_pipe();
    }
    if (memory_.bytes() == 0) {
      const uint64_t wanted = std::min(run_blocks_ * drive::kBlockBytes, end_ - position_);
      const uint64_t capacity = RunBuffers::size_for(wanted);
      CO_TRY_ASSIGN(memory_, co_await async::take_memory(core_.memory, capacity));
    }
    const uint64_t first = position_ / drive::kBlockBytes;
    std::vector<BadCopy> bad;
    if (stream_ && core_.drive(stream_->member).in_service()) {
      const auto cached = stream_->read_cached(first, blocks_from(first));
      if (cached.ok() && *cached) {
        take(first, **cached);
        co_return Status();
      }
      if (!cached.ok()) {
        bad.push_back(BadCopy{stream_->member, cached.error()});
        std::erase(drives_, stream_->member);
        stream_.reset();
      }
    }
    if (stream_ && !core_.memory_is_tight() && memory_.grow_to(core_.memory, drive::kRunBytesMax)) {
      run_blocks_ = drive::kRunBlocksMax;
    }
    const uint64_t count = blocks_from(first);
    std::function<Result<StreamPiece>(size_t)> read_drive =
        [&core = core_, blob = blob_, stream = stream_, first,
         count](size_t member) -> Result<StreamPiece> {
      StreamPiece piece{.stream = stream && stream->member == member
                                      ? stream
                                      : std::make_shared<DriveStream>(core, member),
                        .data = {}};
      TRY_ASSIGN(piece.data, piece.stream->read_now(blob, first, count));
      return piece;
    };
    stream_.reset();  // until it has responded it may be in use
    std::vector<size_t> drives = drives_;
    core_.suspects.order(drives);
    auto hedged =
        co_await hedged_read<StreamPiece>(core_, std::move(drives), std::move(read_drive));
    for (BadCopy& copy : hedged.bad) {
      std::erase(drives_, copy.member);
      bad.push_back(std::move(copy));
    }
    if (!hedged.value) {
      report_bad(core_, bad, "blob", blob_.id.to_hex());
      hedged.bad = std::move(bad);
      co_return no_copy_error(core_, hedged, placement_, "no drive has a good copy of the data");
    }
    if (!bad.empty()) heal_blob(core_, bad, placement_, blob_);
    stream_ = std::move(hedged.value->stream);
    // Try the drive that supplied this piece first for the next one.
    std::ranges::stable_partition(drives_,
                                  [&](size_t instance) { return instance == stream_->member; });
    take(first, hedged.value->data);
    co_return Status();
  }

  Task<Result<Bytes>> next() override {
    if (piece_.empty() && position_ < end_) CO_TRY(co_await fill());
    co_return std::exchange(piece_, Bytes());
  }
  Task<Result<async::PieceToSend>> next_to_send() override {
    if (piece_.empty()) {
      if (const size_t passed = pass(); passed > 0) {
        co_return async::PieceToSend{.bytes = {}, .pages = pipe_.get(), .page_bytes = passed};
      }
    }
    CO_TRY_ASSIGN(const Bytes piece, co_await next());
    co_return async::PieceToSend{.bytes = piece};
  }
  // Every block was checked before it was given out.
  [[nodiscard]] bool ended() const noexcept override { return piece_.empty() && position_ == end_; }

 private:
  // Puts the next bytes into the pipe and returns their number. 0: fall back to a buffered read,
  // which also diagnoses any error.
  size_t pass() {
    if (!passes_ || !stream_ || end_ - position_ < kPassedBytesMin || core_.memory_is_tight() ||
        !core_.drive(stream_->member).in_service() ||
        !memory_.grow_to(core_.memory, drive::kRunBytesMax)) {
      return 0;
    }
    if (!pipe_) pipe_ = core_.pipes.take();
    if (!pipe_) return 0;
    stream_->buffer = BufferPool::Buffer();  // the pages take its place
    const uint64_t first = position_ / drive::kBlockBytes;
    const uint64_t count =
        std::min(drive::kRunBlocksMax, (end_ - 1) / drive::kBlockBytes - first + 1);
    const uint64_t skip = position_ - first * drive::kBlockBytes;
    const uint64_t bytes = std::min(count * drive::kBlockBytes - skip, end_ - position_);
    const Result<bool> passed = stream_->pass_cached(first, count, skip, bytes, end_, *pipe_);
    if (passed.ok() && *passed) {
      position_ += bytes;
      return bytes;
    }
    passes_ = passed.ok();
    give_pipe();
    return 0;
  }
  void give_pipe() {
    if (pipe_) core_.pipes.give(std::move(pipe_));
  }
  // Shrinks reads to one block under memory pressure, since a slow client holds a buffer for long.
  void shrink_buffer() {
    if (run_blocks_ == 1) return;
    run_blocks_ = 1;
    if (stream_) {
      stream_->buffer = BufferPool::Buffer();
      stream_->pages.reset();
    }
    memory_.shrink_to(RunBuffers::kLeastBytes);
  }
  [[nodiscard]] uint64_t blocks_from(uint64_t first) const {
    return std::min(run_blocks_, (end_ - 1) / drive::kBlockBytes - first + 1);
  }
  // The data begins with the block `first`.
  void take(uint64_t first, Bytes data) {
    const uint64_t skip = position_ - first * drive::kBlockBytes;
    const uint64_t bytes = std::min<uint64_t>(data.size() - skip, end_ - position_);
    piece_ = data.subspan(skip, bytes);
    position_ += bytes;
  }

  Core& core_;
  uint64_t placement_;
  drive::BlobName blob_;
  uint64_t position_;
  uint64_t end_;
  uint64_t run_blocks_ = kCachedBlocks;
  std::vector<size_t> drives_;           // without those whose copy was found bad
  MemoryLease memory_;                   // for the stream's buffer
  std::shared_ptr<DriveStream> stream_;  // holds piece_; null while nobody has responded
  Bytes piece_;
  std::unique_ptr<async::PagePipe> pipe_;
  bool passes_ = true;  // pages may be sent as they lie in the page cache
};

}  // namespace

Task<Result<std::unique_ptr<ByteSource>>> open_file_source(Core& core, uint64_t placement,
                                                           drive::BlobName blob, uint64_t offset,
                                                           uint64_t length) {
  auto file = std::make_unique<FileSource>(core, placement, blob, offset, length);
  CO_TRY(co_await file->fill());
  std::unique_ptr<ByteSource> source = std::move(file);
  co_return std::move(source);
}

}  // namespace strata::store::local
