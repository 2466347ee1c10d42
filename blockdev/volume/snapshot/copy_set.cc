// CopySet, the copiers' side: skips zeroes, picks the next chunk and restores its old data.
#include "blockdev/volume/snapshot/copy_set.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

#include "common/base/check.h"
#include "common/base/mutex.h"

namespace strata::snapshot {
namespace {

constexpr std::string_view kTooShort = "the scratch file of a snapshot is too short";
constexpr size_t kExtentsAtOnce = 512;
// Chunks skipped per hold of the mutex, which blocks writers.
constexpr uint64_t kLeftOutAtOnce = kMiB;

}  // namespace

Status CopySet::begin(const Bitmap* frozen, uint64_t size_bytes) {
  const MutexLock lock(mutex_);
  CHECK(pending_ == nullptr, "one snapshot of a volume at a time");
  TRY_ASSIGN(has_kept_, Bitmap::create());
  TRY_ASSIGN(pending_, Bitmap::create());
  size_bytes_ = size_bytes;
  const ChunkRange all{0, repository::chunks_of(size_bytes)};
  if (frozen == nullptr) {
    pending_->set_range(all);
  } else {
    pending_->add(*frozen, all.end);
    // Clear the bits past the volume's end, which a damaged bitmap page has set.
    for (uint64_t bit = all.end; bit < (all.end + 63) / 64 * 64; ++bit) pending_->clear(bit);
  }
  total_ = pending_->count(all);
  taken_ = 0;
  cursor_ = 0;
  ahead_ends_ = false;
  error_.reset();
  pool_ = SlabPool::create(slabs_max_, memory_);
  return {};
}

std::optional<uint64_t> CopySet::skip_zeroes(uint64_t from, BlockingIo& image) {
  uint64_t size = 0;
  std::optional<uint64_t> first;
  {
    const MutexLock lock(mutex_);
    size = size_bytes_;
    first = pending_->find({from, repository::chunks_of(size)}, true);
  }
  if (!first) return std::nullopt;
  std::vector<device::Extent> memory(kExtentsAtOnce);
  uint64_t at = *first * repository::kChunkBytes;
  uint64_t zeroes_from = at;
  const auto end_zeroes = [&] {
    const uint64_t end = at == size ? repository::chunks_of(size) : at / repository::kChunkBytes;
    skip({(zeroes_from + repository::kChunkBytes - 1) / repository::kChunkBytes, end});
  };
  const auto extents = image.extents(at, size - at, memory);
  for (const device::Extent& extent : extents) {
    if (!extent.zero) end_zeroes();
    at += extent.length;
    if (!extent.zero) zeroes_from = at;
  }
  end_zeroes();
  if (extents.empty() || at == size) return std::nullopt;
  // A partly covered chunk is queried again, unless it is the first one.
  return std::max(at / repository::kChunkBytes, *first + 1);
}

// Safe by invariant 3: a pending chunk with nothing kept is unchanged since the instant.
void CopySet::skip(ChunkRange zeroes) {
  while (zeroes.first < zeroes.end) {
    const uint64_t end = std::min(zeroes.end, zeroes.first + kLeftOutAtOnce);
    const MutexLock lock(mutex_);
    total_ -= pending_->clear_range({zeroes.first, end}, *has_kept_);
    zeroes.first = end;
  }
}

void CopySet::fail(const Error& error) {
  if (!error_) error_ = error;
  if (pending_ != nullptr) pending_->clear_all();
  forget_kept();
}

void CopySet::forget_kept() noexcept {
  partly_kept_.clear();
  if (has_kept_ != nullptr) has_kept_->clear_all();
  written_often_.clear();
  partly_kept_order_.clear();
  runs_ = 0;
}

bool CopySet::needed(uint64_t chunk) const {
  return pending_->test(chunk) ||
         std::find(being_read_.begin(), being_read_.end(), chunk) != being_read_.end();
}

bool CopySet::none_being_read(ChunkRange range) const {
  return std::none_of(being_read_.begin(), being_read_.end(),
                      [&](uint64_t chunk) { return chunk >= range.first && chunk < range.end; });
}

CopySet::KeptChunk CopySet::take_kept(uint64_t chunk) {
  const auto found = partly_kept_.find(chunk);
  if (found == partly_kept_.end()) return {};
  KeptChunk kept = std::move(found->second);
  partly_kept_.erase(found);
  has_kept_->clear(chunk);
  runs_ -= kept.runs.size();
  return kept;
}

Status CopySet::read_scratch(uint64_t offset, MutableBytes into) {
  UniqueLock lock(scratch_mutex_);
  io::File* const scratch = scratch_.get();
  lock.unlock();
  TRY_ASSIGN(const size_t got, scratch->read_at(offset, into));
  if (got != into.size()) return Error(Code::kIo, std::string(kTooShort));
  return {};
}

// Copies the kept blocks over the chunk's bytes as read from the image.
Status CopySet::overlay(const KeptChunk& kept, uint64_t chunk, MutableBytes bytes) {
  ByteVector from_scratch;
  for (const KeptRun& run : kept.runs) {
    const auto count = static_cast<size_t>(std::bit_width(run.blocks));
    const std::byte* from = run.piece.get();
    if (from == nullptr) {
      from_scratch.resize(count * kBlockBytes);
      TRY(read_scratch(run.offset, from_scratch));
      from = from_scratch.data();
    }
    for (size_t i = 0; i < count; ++i) {
      if ((run.blocks >> i & 1U) == 0) continue;
      const size_t block = run.first + i;
      std::memcpy(&bytes[block * kBlockBytes], from + i * kBlockBytes,
                  bytes_inside({chunk, block, 1}));
    }
  }
  return {};
}

// Picks the next chunk to copy. Chunks with kept blocks come first, since writes to them are slower
// until they are copied. Chunks that nobody writes to come last, after those in the scratch file.
std::optional<uint64_t> CopySet::choose() {
  while (!partly_kept_order_.empty()) {
    const uint64_t chunk = partly_kept_order_.front();
    partly_kept_order_.pop_front();
    if (pending_->test(chunk)) return chunk;
  }
  if (!in_scratch_.empty()) return std::nullopt;
  const auto chunk = pending_->find({cursor_, repository::chunks_of(size_bytes_)}, true);
  if (chunk) cursor_ = *chunk + 1;
  return chunk;
}

Result<std::optional<uint64_t>> CopySet::next(BlockingIo& image, MutableBytes into) {
  UniqueLock lock(mutex_);
  CHECK(pending_ != nullptr);
  std::optional<uint64_t> chunk;
  // Wait for a chunk that is being preserved: it is neither pending nor kept yet.
  changed_.wait(lock, [&]() REQUIRES(mutex_) {
    if (error_ || !in_memory_.empty()) return true;
    chunk = choose();
    return chunk.has_value() || !in_scratch_.empty() || preserving_ == 0;
  });
  if (error_) return *error_;
  if (!chunk && in_memory_.empty() && in_scratch_.empty()) return chunk;
  if (!chunk && !in_memory_.empty()) {
    const Preserved preserved = std::move(in_memory_.front());
    in_memory_.pop_front();
    ++taken_;
    lock.unlock();
    std::memcpy(into.data(), preserved.bytes.bytes().data(), into.size());
    return std::optional(preserved.chunk);
  }
  if (!chunk) {
    const InScratch preserved = in_scratch_.front();
    in_scratch_.pop_front();
    ++taken_;
    lock.unlock();
    TRY(read_scratch(preserved.offset, into));
    return std::optional(preserved.chunk);
  }
  pending_->clear(*chunk);
  being_read_.push_back(*chunk);
  const uint64_t size = size_bytes_;
  lock.unlock();
  const Status done = image.read_chunk(*chunk, size, into);
  lock.lock();
  std::erase(being_read_, *chunk);
  // No more blocks of this chunk are kept from here on, so `kept` covers every overwrite.
  const KeptChunk kept = take_kept(*chunk);
  ++taken_;
  changed_.notify_all();
  // After an error the kept data has been discarded.
  if (error_) return *error_;
  lock.unlock();
  if (!done.ok()) return done.error();
  TRY(overlay(kept, *chunk, into));
  return chunk;
}

void CopySet::empty_scratch() {
  const MutexLock lock(scratch_mutex_);
  if (scratch_ != nullptr) (void)scratch_->truncate(0);
}

void CopySet::end() {
  const MutexLock lock(mutex_);
  pending_.reset();
  in_memory_.clear();
  in_scratch_.clear();
  forget_kept();
  // Reads still in flight keep the pool alive through their pieces.
  pool_.reset();
  const MutexLock scratch_lock(scratch_mutex_);
  if (scratch_ == nullptr) return;
  scratch_.reset();
  (void)files_.remove_file(scratch_path_);
}

uint64_t CopySet::total() const {
  const MutexLock lock(mutex_);
  return total_;
}

uint64_t CopySet::taken() const {
  const MutexLock lock(mutex_);
  return taken_;
}

uint64_t CopySet::size_bytes() const {
  const MutexLock lock(mutex_);
  return size_bytes_;
}

}  // namespace strata::snapshot
