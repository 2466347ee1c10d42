// CopySet, the writers' side: keeps old data before it is overwritten.
#include <algorithm>
#include <utility>

#include "blockdev/volume/snapshot/copy_set.h"
#include "common/base/mutex.h"

namespace strata::snapshot {
namespace {

constexpr std::string_view kNoScratchSpace =
    "no room to preserve what a snapshot in progress still needs";

// Size of one write to the scratch file. The page cache keeps each write as one unit, and this size
// is the cheapest.
constexpr size_t kScratchWriteBytes = 64 * kKiB;

}  // namespace

CopySet::Plan CopySet::plan(uint64_t offset, uint64_t length) const {
  const MutexLock lock(mutex_);
  if (pending_ == nullptr || error_) return {};
  const uint64_t chunk = offset / repository::kChunkBytes;
  const uint64_t last_chunk = std::min((offset + length - 1) / repository::kChunkBytes,
                                       (size_bytes_ - 1) / repository::kChunkBytes);
  bool any = false;
  for (uint64_t at = chunk; at <= last_chunk && !any; ++at) any = needed(at);
  if (!any) return {};
  const size_t first = offset % repository::kChunkBytes / kBlockBytes;
  const size_t end = ((offset + length - 1) % repository::kChunkBytes) / kBlockBytes + 1;
  if ((offset + length - 1) / repository::kChunkBytes != chunk ||
      end - first > kSmallWriteBlocksMax) {
    return {.keep = Keep::kChunk};
  }
  const auto found = partly_kept_.find(chunk);
  Plan plan{.keep = Keep::kBlocks, .run = {.chunk = chunk}};
  size_t more = 0;
  for (size_t block = first; block < end; ++block) {
    // Bytes past the snapshot's end are in no snapshot.
    if (inside({chunk, block, 1}) == 0) break;
    if (found != partly_kept_.end() && found->second.blocks.test(block)) continue;
    if (more++ == 0) plan.run.first = block;
    plan.run.count = block + 1 - plan.run.first;
  }
  const size_t before = found == partly_kept_.end() ? 0 : found->second.blocks.count();
  if (more > 0 && (before + more > kBlocksKeptMax || runs_ >= kRunsMax)) {
    return {.keep = Keep::kChunk};
  }
  return plan;
}

uint64_t CopySet::inside(const BlockRun& run) const noexcept {
  const uint64_t offset = run.offset();
  return offset >= size_bytes_ ? 0 : std::min(run.count * kBlockBytes, size_bytes_ - offset);
}

uint64_t CopySet::bytes_inside(const BlockRun& run) const {
  const MutexLock lock(mutex_);
  return inside(run);
}

SlabPool::Piece CopySet::buffer_for(const BlockRun& run) {
  std::shared_ptr<SlabPool> pool;
  {
    const MutexLock lock(mutex_);
    pool = pool_;
  }
  return pool == nullptr ? SlabPool::Piece() : pool->take(run.count);
}

void CopySet::kept(const BlockRun& run, SlabPool::Piece piece, const Status& read) {
  const MutexLock lock(mutex_);
  if (read.ok()) return record_kept(run, std::move(piece), 0);
  if (pending_ == nullptr) return;
  fail(read.error());
  changed_.notify_all();
}

void CopySet::record_kept(const BlockRun& run, SlabPool::Piece piece, uint64_t offset) {
  // A chunk that was copied meanwhile no longer needs its old blocks.
  if (pending_ == nullptr || error_ || !needed(run.chunk)) return;
  const auto [at, is_first] = partly_kept_.try_emplace(run.chunk);
  if (is_first) {
    partly_kept_order_.push_back(run.chunk);
    has_kept_->set(run.chunk);
  }
  KeptChunk& chunk = at->second;
  uint8_t blocks = 0;
  for (size_t i = 0; i < run.count; ++i) {
    if (chunk.blocks.test(run.first + i)) continue;
    chunk.blocks.set(run.first + i);
    blocks = static_cast<uint8_t>(blocks | 1U << i);
  }
  if (blocks == 0) return;
  chunk.runs.push_back({static_cast<uint8_t>(run.first), blocks, std::move(piece), offset});
  ++runs_;
  if (chunk.runs.size() != kRunsBeforeAhead || !pending_->test(run.chunk)) return;
  written_often_.push_back(run.chunk);
  if (written_often_.size() == 1) ahead_.notify_all();
}

void CopySet::keep_blocks(const std::vector<BlockRun>& runs, BlockingIo& image) {
  // As many runs as fit in a chunk buffer.
  constexpr size_t kAtOnce = kBlocksPerChunk / kSmallWriteBlocksMax;
  std::span<const BlockRun> left = runs;
  while (!left.empty()) {
    const std::span<const BlockRun> some = left.first(std::min(kAtOnce, left.size()));
    left = left.subspan(some.size());
    const Status kept = read_and_keep(some, image);
    if (kept.ok()) continue;
    const MutexLock lock(mutex_);
    fail(kept.error());
    changed_.notify_all();
    return;
  }
}

Status CopySet::read_and_keep(std::span<const BlockRun> runs, BlockingIo& image) {
  std::vector<SlabPool::Piece> memory;
  std::vector<BlockingIo::Piece> reads;
  std::optional<ChunkBuffer> buffer;
  size_t buffered = 0;
  memory.reserve(runs.size());
  reads.reserve(runs.size());
  for (const BlockRun& run : runs) {
    std::byte* into = memory.emplace_back(buffer_for(run)).get();
    if (into == nullptr) {
      if (!buffer) {
        TRY_ASSIGN(buffer, ChunkBuffer::create());
      }
      into = buffer->bytes().data() + buffered;
      buffered += run.count * kBlockBytes;
    }
    reads.push_back({run.offset(), {into, bytes_inside(run)}});
  }
  TRY(image.read(reads));
  uint64_t offset = 0;
  if (buffered > 0) {
    TRY_ASSIGN(offset, append_to_scratch(buffer->bytes().first(buffered)));
  }
  const MutexLock lock(mutex_);
  for (size_t i = 0; i < runs.size(); ++i) {
    const uint64_t at = offset;
    if (memory[i] == nullptr) offset += runs[i].count * kBlockBytes;
    record_kept(runs[i], std::move(memory[i]), at);
  }
  return {};
}

Result<uint64_t> CopySet::append_to_scratch(Bytes bytes) {
  uint64_t offset = 0;
  io::File* scratch = nullptr;
  {
    const MutexLock lock(scratch_mutex_);
    if (scratch_ == nullptr) {
      TRY_ASSIGN(scratch_,
                 files_.open(scratch_path_, {.write = true, .create = true, .truncate = true}));
      scratch_end_ = 0;
    }
    scratch = scratch_.get();
    offset = std::exchange(scratch_end_, scratch_end_ + bytes.size());
  }
  for (uint64_t done = 0; done < bytes.size(); done += kScratchWriteBytes) {
    const Bytes piece = bytes.subspan(done, std::min(kScratchWriteBytes, bytes.size() - done));
    const Status written = scratch->write_at(offset + done, piece);
    if (!written.ok()) return written.error().with_context(kNoScratchSpace);
  }
  return offset;
}

void CopySet::preserve(ChunkRange range, BlockingIo& image) {
  UniqueLock lock(mutex_);
  if (pending_ == nullptr) return;
  const ChunkRange inside{range.first, std::min(range.end, repository::chunks_of(size_bytes_))};
  std::optional<ChunkBuffer> buffer;
  for (;;) {
    // Wait for reads of the range, which finish soon. Check every time: a copier may have taken one
    // chunk while another was being preserved.
    changed_.wait(lock, [&]() REQUIRES(mutex_) { return none_being_read(inside); });
    if (pending_ == nullptr) return;
    const auto chunk = pending_->find(inside, true);
    if (!chunk) return;
    preserve_pending(*chunk, image, buffer);
  }
}

void CopySet::keep_ahead(BlockingIo& image) {
  std::optional<ChunkBuffer> buffer;
  UniqueLock lock(mutex_);
  for (;;) {
    ahead_.wait(lock, [this]() REQUIRES(mutex_) { return ahead_ends_ || !written_often_.empty(); });
    if (ahead_ends_) return;
    const uint64_t chunk = written_often_.front();
    written_often_.pop_front();
    if (!pending_->test(chunk)) continue;
    if (in_memory_.size() >= kInMemoryMax) {
      lock.unlock();
      const bool has_space = has_space_ahead();
      lock.lock();
      // Without space, the chunk's writers go on keeping single blocks.
      if (!has_space || !pending_->test(chunk)) continue;
    }
    preserve_pending(chunk, image, buffer);
  }
}

void CopySet::end_keeping_ahead() {
  const MutexLock lock(mutex_);
  ahead_ends_ = true;
  ahead_.notify_all();
}

bool CopySet::has_space_ahead() const {
  const auto space = files_.space(io::parent_path(scratch_path_));
  return space.ok() && space->available_bytes > space->capacity_bytes / kAheadSpaceDivisor;
}

// Releases the mutex during the I/O.
void CopySet::preserve_pending(uint64_t chunk, BlockingIo& image,
                               std::optional<ChunkBuffer>& buffer) {
  pending_->clear(chunk);
  // Small writes to the chunk continue meanwhile, and keep their own blocks.
  being_read_.push_back(chunk);
  ++preserving_;
  const uint64_t size = size_bytes_;
  Status kept;
  {
    const MutexUnlock unlocked(mutex_);
    kept = preserve_one(chunk, size, image, buffer);
  }
  std::erase(being_read_, chunk);
  --preserving_;
  if (!kept.ok()) fail(kept.error());
  changed_.notify_all();
}

// Allocates `buffer` if it is empty, and takes it over if the chunk stays in memory.
Status CopySet::preserve_one(uint64_t chunk, uint64_t size_bytes, BlockingIo& image,
                             std::optional<ChunkBuffer>& buffer) {
  if (!buffer) {
    TRY_ASSIGN(buffer, ChunkBuffer::create());
  }
  TRY(image.read_chunk(chunk, size_bytes, buffer->bytes()));
  KeptChunk kept;
  {
    const MutexLock lock(mutex_);
    std::erase(being_read_, chunk);
    kept = take_kept(chunk);
    // Waiting writers may proceed before the chunk is in the scratch file.
    changed_.notify_all();
  }
  TRY(overlay(kept, chunk, buffer->bytes()));
  if (MemoryLease memory; memory.grow_to(memory_, repository::kChunkBytes)) {
    const MutexLock lock(mutex_);
    if (in_memory_.size() < kInMemoryMax) {
      in_memory_.push_back({chunk, *std::exchange(buffer, std::nullopt), std::move(memory)});
      return {};
    }
  }
  TRY_ASSIGN(const uint64_t offset, append_to_scratch(buffer->bytes()));
  const MutexLock lock(mutex_);
  in_scratch_.push_back({chunk, offset});
  return {};
}

}  // namespace strata::snapshot
