// Streams small blobs from the index; larger ones go to file_source.h.
#include "objstore/store/local/blob_source.h"

#include <algorithm>

#include "common/runtime/async/file_io.h"
#include "common/runtime/async/take_memory.h"
#include "objstore/store/local/file_source.h"
#include "objstore/store/local/hedged_read.h"

namespace strata::store::local {

namespace {

using async::ByteSource;
using async::Task;

// A blob that lives in the index, a piece at a time: from the first drive if it has the piece in
// memory; else with one read on the loop's ring; else from threads of the pool.
class SmallSource final : public ByteSource {
 public:
  SmallSource(Core& core, uint64_t placement, const drive::BlobName& blob, uint64_t offset,
              uint64_t length)
      : core_(core), placement_(placement), blob_(blob), position_(offset), end_(offset + length) {}

  Task<Status> fill() {
    const bool tight = core_.memory_is_tight();
    const uint64_t left = (end_ - 1) / drive::kBlockBytes - position_ / drive::kBlockBytes + 1;
    // Few enough blocks to stay in the CPU cache while they are copied, verified and sent.
    const uint64_t blocks = std::min(left, tight ? 1 : RunBuffers::kFewBytes / drive::kBlockBytes);
    read_ = std::make_shared<drive::SmallRead>(blob_, position_, blocks);
    if (read_->bytes() >= MemoryAccount::kCountedBytesMin) CO_TRY(co_await reserve_buffer());
    std::vector<BadCopy> bad;
    std::vector<size_t> drives = core_.in_service(placement_);
    bool done = false;
    while (!drives.empty()) {
      const drive::Drive& drive = core_.drive(drives.front());
      Result<bool> read = drive.records().read_small(*read_, drive::Tier::kMemory,
                                                     buffer_ ? buffer_.bytes() : MutableBytes());
      if (read.ok() && !*read) read = co_await read_on_ring(drives);
      done = read.ok() && *read;
      if (read.ok()) break;
      bad.push_back(BadCopy{drives.front(), read.error()});
      drives.erase(drives.begin());
    }
    if (!done) CO_TRY(co_await read_hedged(std::move(drives), blocks, bad));
    if (!bad.empty()) heal_blob(core_, bad, placement_, blob_);
    const Bytes data = read_->data().subspan(position_ - read_->offset());
    piece_ = data.first(std::min<uint64_t>(data.size(), end_ - position_));
    position_ += piece_.size();
    co_return Status();
  }

  Task<Result<Bytes>> next() override {
    if (piece_.empty() && position_ < end_) CO_TRY(co_await fill());
    co_return std::exchange(piece_, Bytes());
  }
  [[nodiscard]] bool ended() const noexcept override { return piece_.empty() && position_ == end_; }

 private:
  // Releases its memory before taking more: waiting while holding some could deadlock.
  Task<Status> reserve_buffer() {
    const bool blocks = blob_.size_bytes > drive::kWholeBlobBytesMax;
    const uint64_t bytes = blocks ? RunBuffers::size_for(read_->bytes()) : read_->bytes();
    if (buffer_ && buffer_.bytes().size() == bytes) co_return Status();
    buffer_ = BufferPool::Buffer();
    memory_.shrink_to(0);
    CO_TRY_ASSIGN(memory_, co_await async::take_memory(core_.memory, bytes));
    if (blocks) buffer_ = core_.buffers.take(bytes);
    co_return Status();
  }

  // Reads by io_uring. False: fall back to pool threads, which try a slow drive last.
  Task<Result<bool>> read_on_ring(std::vector<size_t>& drives) {
    const drive::Index::Value::Rest rest = read_->lacking();
    if (!rest.file || rest.file->descriptor() < 0) co_return false;
    const Deadline late = Deadline::after(core_.suspects.read_wait_max());
    const std::shared_ptr<const void> keeper = read_;
    const std::optional<size_t> got =
        co_await async::try_read_file_at(*rest.file, rest.offset, rest.out, late, keeper);
    if (got == rest.out.size()) {
      CO_TRY(read_->check(core_.seed()));
      co_return true;
    }
    if (late.passed(std::chrono::steady_clock::now())) {
      detail::mark_suspects(core_, {drives.front()});
      std::ranges::rotate(drives, drives.begin() + 1);
      if (drives.size() > 1) ++core_.suspects.hedged_reads;
    }
    co_return false;
  }

  // Each hedged read gets its own buffer, because a slow one may outlive this source.
  Task<Status> read_hedged(std::vector<size_t> drives, uint64_t blocks, std::vector<BadCopy>& bad) {
    using Read = std::shared_ptr<drive::SmallRead>;
    buffer_ = BufferPool::Buffer();
    std::function<Result<Read>(size_t)> read_drive = [&core = core_, blob = blob_, at = position_,
                                                      blocks](size_t member) -> Result<Read> {
      auto read = std::make_shared<drive::SmallRead>(blob, at, blocks);
      TRY(core.drive(member).records().read_small(*read, drive::Tier::kDisk));
      return read;
    };
    auto hedged = co_await hedged_read<Read>(core_, std::move(drives), std::move(read_drive));
    bad.insert(bad.end(), hedged.bad.begin(), hedged.bad.end());
    if (hedged.value) {
      read_ = std::move(*hedged.value);
      co_return Status();
    }
    report_bad(core_, bad, "blob", blob_.id.to_hex());
    hedged.bad = bad;
    co_return no_copy_error(core_, hedged, placement_, "no drive has a good copy of the data");
  }

  Core& core_;
  const uint64_t placement_;
  const drive::BlobName blob_;
  uint64_t position_;
  const uint64_t end_;
  MemoryLease memory_;
  BufferPool::Buffer buffer_;               // for a blob of several blocks
  std::shared_ptr<drive::SmallRead> read_;  // of piece_
  Bytes piece_;
};

}  // namespace

Task<Result<std::unique_ptr<ByteSource>>> open_blob_source(Core& core, uint64_t placement,
                                                           drive::BlobName blob, uint64_t offset,
                                                           uint64_t length) {
  if (offset > blob.size_bytes || length > blob.size_bytes - offset) {
    co_return Error(Code::kOutOfRange, "the range lies outside the blob");
  }
  std::unique_ptr<ByteSource> source;
  if (blob.in_index || length == 0) {
    auto small = std::make_unique<SmallSource>(core, placement, blob, offset, length);
    if (length > 0) CO_TRY(co_await small->fill());
    source = std::move(small);
  } else {
    CO_TRY_ASSIGN(source, co_await open_file_source(core, placement, blob, offset, length));
  }
  co_return std::move(source);
}

}  // namespace strata::store::local
