// CopySet: the copy-before-write state of a snapshot in progress: the chunks still to be copied,
// and the old data kept from before overwrites.
//
// Copiers take chunks with next(). A writer first keeps the old data, in one of two ways:
//
//   blocks   a small write keeps the 4 KiB blocks that it touches. Its own queue reads them into
//            memory (buffer_for, kept); when memory runs out, the slow-path thread puts them in the
//            scratch file (keep_blocks). The chunk stays closed. The copier overlays the kept
//            blocks on the data it read, so it need not exclude writers while reading.
//   a chunk  a large write, or a write to a chunk with many kept blocks, keeps the whole chunk,
//            which can then be opened. Kept chunks spill from memory to the scratch file.
//
// So a slow backend costs disk space, not write latency. The scratch file is append-only and holds
// at most the volume's size in chunks, and as much again in blocks. It need not be durable: a crash
// aborts the snapshot.
//
// Holes and discarded ranges are neither copied nor kept. They are found after the instant, while
// writes continue (skip_zeroes).
//
// If keeping fails, the snapshot fails and writes continue.
//
// Invariants
//   1. A block is kept before the first write to it after the instant proceeds. So in a pending
//      chunk, every block that is not kept still has the data of the instant.
//   2. If two writers read the same block to keep it, the first to report it wins: until then the
//      block has not been written.
//   3. So a pending chunk with nothing kept has been unchanged in the image since the instant.
//
// Thread rule: begin, keep_blocks, preserve and end on the slow-path thread; plan, buffer_for and
// kept on any thread, without blocking for long; skip_zeroes on one thread, then next on any number
// of copiers, each with its own BlockingIo, and not concurrently with end.
#pragma once

#include <bitset>
#include <condition_variable>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "blockdev/volume/snapshot/bitmap.h"
#include "blockdev/volume/snapshot/blocking_io.h"
#include "blockdev/volume/snapshot/slab_pool.h"
#include "common/base/mutex.h"
#include "common/runtime/io/file_system.h"

namespace strata::snapshot {

class CopySet {
 public:
  // Preserved chunks in memory: 16 MiB; more go to the scratch file.
  static constexpr size_t kInMemoryMax = 32;
  static constexpr uint64_t kBlockBytes = SlabPool::kBlockBytes;
  static constexpr size_t kBlocksPerChunk = repository::kChunkBytes / kBlockBytes;
  // A small write touches at most this many blocks.
  static constexpr size_t kSmallWriteBlocksMax = SlabPool::kPieceBlocksMax;
  // Limit per chunk: keeping this many blocks takes about as long as reading all 512 KiB.
  static constexpr size_t kBlocksKeptMax = 32;
  // Kept runs of all chunks together, in memory and in the scratch file: bounds the memory for
  // knowing where they are (20 MiB).
  static constexpr size_t kRunsMax = 131072;

  // keep_ahead keeps a whole chunk once it has this many kept runs, so a rarely written volume is
  // not copied twice.
  static constexpr size_t kRunsBeforeAhead = 2;
  static constexpr uint64_t kAheadSpaceDivisor = 8;

  // What must be kept before a write may go ahead.
  enum class Keep : uint8_t { kNothing, kBlocks, kChunk };
  // Consecutive blocks of one chunk.
  struct BlockRun {
    uint64_t chunk = 0;
    size_t first = 0;
    size_t count = 0;  // at most kSmallWriteBlocksMax
    [[nodiscard]] uint64_t offset() const noexcept {
      return chunk * repository::kChunkBytes + first * kBlockBytes;
    }
  };
  // With kBlocks, the run covers the blocks not kept yet and any between them. If it is empty, the
  // write may proceed.
  struct Plan {
    Keep keep = Keep::kNothing;
    BlockRun run{};
  };

  // scratch_path: a file that nobody else uses; removed at the end. slabs_max: of the memory for
  // kept blocks. memory: where that is taken from, or null. files and memory outlive this.
  CopySet(io::FileSystem& files, std::string scratch_path, size_t slabs_max = SlabPool::kSlabsMax,
          MemoryAccount* memory = nullptr)
      : files_(files),
        scratch_path_(std::move(scratch_path)),
        slabs_max_(slabs_max),
        memory_(memory) {}

  // The chunks of a volume of that size that are in `frozen` (nullptr: all) are to be copied.
  [[nodiscard]] Status begin(const Bitmap* frozen, uint64_t size_bytes);
  // Drops pending chunks that the image reports as zeroes, starting at chunk `from`. Returns where
  // to continue; nullopt at the end, or if the image cannot report extents. Call before the first
  // next().
  [[nodiscard]] std::optional<uint64_t> skip_zeroes(uint64_t from, BlockingIo& image);
  // Preserves frequently written chunks whole, before a write has to wait for that. Runs until
  // end_keeping_ahead(). It grows the scratch file only while an eighth of its filesystem is free.
  void keep_ahead(BlockingIo& image);
  void end_keeping_ahead();
  // Decides which old data a write to this range must keep first.
  [[nodiscard]] Plan plan(uint64_t offset, uint64_t length) const;
  // Memory for the run's data; nullptr if exhausted, and the slow-path thread has to keep the run.
  [[nodiscard]] SlabPool::Piece buffer_for(const BlockRun& run);
  // The number of bytes to read: the part of the run inside the snapshot.
  [[nodiscard]] uint64_t bytes_inside(const BlockRun& run) const;
  // Reports the result of reading the run into the piece.
  void kept(const BlockRun& run, SlabPool::Piece piece, const Status& read);
  // Reads the runs and keeps them, in memory or in the scratch file.
  void keep_blocks(const std::vector<BlockRun>& runs, BlockingIo& image);
  // Preserves the range's pending chunks whole, so that they may be overwritten.
  void preserve(ChunkRange range, BlockingIo& image);
  // The next chunk and its bytes; nullopt when all are copied. Chunks that writers wait for come
  // before those in the scratch file: each one that is taken from the image need not be kept.
  [[nodiscard]] Result<std::optional<uint64_t>> next(BlockingIo& image, MutableBytes into);
  // After the last next(): gives the scratch file's space back. That takes long for a large one,
  // and during end() writers would wait for it.
  void empty_scratch();
  void end();

  [[nodiscard]] uint64_t total() const;
  [[nodiscard]] uint64_t taken() const;
  [[nodiscard]] uint64_t size_bytes() const;

 private:
  struct Preserved {
    uint64_t chunk = 0;
    ChunkBuffer bytes;
    MemoryLease memory;
  };
  struct InScratch {
    uint64_t chunk = 0;
    uint64_t offset = 0;
  };
  // Where the kept bytes of a run are, and which of its blocks count.
  struct KeptRun {
    uint8_t first = 0;
    uint8_t blocks = 0;     // bit i: first + i
    SlabPool::Piece piece;  // or, if there is none,
    uint64_t offset = 0;    // in the scratch file
  };
  struct KeptChunk {
    std::bitset<kBlocksPerChunk> blocks;
    std::vector<KeptRun> runs;
  };
  void skip(ChunkRange zeroes);
  [[nodiscard]] bool needed(uint64_t chunk) const REQUIRES(mutex_);
  [[nodiscard]] bool none_being_read(ChunkRange range) const REQUIRES(mutex_);
  [[nodiscard]] std::optional<uint64_t> choose() REQUIRES(mutex_);
  [[nodiscard]] bool has_space_ahead() const;
  void preserve_pending(uint64_t chunk, BlockingIo& image, std::optional<ChunkBuffer>& buffer)
      REQUIRES(mutex_);
  [[nodiscard]] Status preserve_one(uint64_t chunk, uint64_t size_bytes, BlockingIo& image,
                                    std::optional<ChunkBuffer>& buffer);
  [[nodiscard]] Status read_and_keep(std::span<const BlockRun> runs, BlockingIo& image);
  [[nodiscard]] Result<uint64_t> append_to_scratch(Bytes bytes);
  [[nodiscard]] Status read_scratch(uint64_t offset, MutableBytes into);
  void record_kept(const BlockRun& run, SlabPool::Piece piece, uint64_t offset) REQUIRES(mutex_);
  [[nodiscard]] KeptChunk take_kept(uint64_t chunk) REQUIRES(mutex_);
  [[nodiscard]] Status overlay(const KeptChunk& kept, uint64_t chunk, MutableBytes bytes);
  [[nodiscard]] uint64_t inside(const BlockRun& run) const noexcept REQUIRES(mutex_);
  void forget_kept() noexcept REQUIRES(mutex_);
  void fail(const Error& error) REQUIRES(mutex_);

  io::FileSystem& files_;
  const std::string scratch_path_;
  const size_t slabs_max_;
  MemoryAccount* const memory_;
  mutable Mutex mutex_;
  std::condition_variable changed_;  // a copier has read its chunk, or one has been preserved
  std::unique_ptr<Bitmap> pending_ GUARDED_BY(mutex_);
  uint64_t size_bytes_ GUARDED_BY(mutex_) = 0;
  uint64_t total_ GUARDED_BY(mutex_) = 0;
  uint64_t taken_ GUARDED_BY(mutex_) = 0;
  uint64_t cursor_ GUARDED_BY(mutex_) = 0;
  uint32_t preserving_ GUARDED_BY(mutex_) = 0;
  std::vector<uint64_t> being_read_ GUARDED_BY(mutex_);
  std::deque<Preserved> in_memory_ GUARDED_BY(mutex_);
  std::deque<InScratch> in_scratch_ GUARDED_BY(mutex_);
  std::shared_ptr<SlabPool> pool_ GUARDED_BY(mutex_);
  // The kept blocks of the chunks that are still needed.
  std::unordered_map<uint64_t, KeptChunk> partly_kept_ GUARDED_BY(mutex_);
  // The oldest first; some are copied already.
  std::deque<uint64_t> partly_kept_order_ GUARDED_BY(mutex_);
  size_t runs_ GUARDED_BY(mutex_) = 0;                   // in partly_kept_
  std::unique_ptr<Bitmap> has_kept_ GUARDED_BY(mutex_);  // the chunks of partly_kept_
  // For keep_ahead; some are copied already.
  std::deque<uint64_t> written_often_ GUARDED_BY(mutex_);
  std::condition_variable ahead_;  // written_often_ grew, or ahead_ends_ was set
  bool ahead_ends_ GUARDED_BY(mutex_) = false;
  Mutex scratch_mutex_ ACQUIRED_AFTER(mutex_);
  // Once created it stays until the snapshot ends, so its I/O needs no mutex.
  std::unique_ptr<io::File> scratch_ GUARDED_BY(scratch_mutex_);
  uint64_t scratch_end_ GUARDED_BY(scratch_mutex_) = 0;
  std::optional<Error> error_ GUARDED_BY(mutex_);
};

}  // namespace strata::snapshot
