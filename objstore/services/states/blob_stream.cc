// Copies blobs between the store and a stream, with bounded memory.
#include "objstore/services/states/blob_stream.h"

#include "common/base/digest/checksum.h"
#include "common/runtime/async/when_all.h"

namespace strata::states {
namespace {

constexpr uint64_t kStreamPieceBytes = kMiB;
// Small blobs stay in memory until their batch is committed.
constexpr size_t kBatchBlobsMax = 32;
constexpr uint64_t kBatchBytesMax = 2 * kMiB;

// Takes at least one blob off the front.
std::span<const PlacedBlob> take_batch(std::span<const PlacedBlob>& blobs) {
  size_t count = 1;
  uint64_t bytes = blobs.front().ref.size_bytes;
  for (; count < std::min(blobs.size(), kBatchBlobsMax); ++count) {
    bytes += blobs[count].ref.size_bytes;
    if (bytes > kBatchBytesMax) break;
  }
  return std::exchange(blobs, blobs.subspan(count)).first(count);
}

class BlobImport {
 public:
  BlobImport(store::Store& store, async::BlockingPool& pool, StateFolder& folder,
             const ReadBytes& in)
      : store_(store), pool_(pool), folder_(folder), in_(in) {}

  async::Task<Result<std::vector<PlacedBlob>>> run(std::span<const PlacedBlob> blobs) {
    while (!blobs.empty()) CO_TRY(co_await copy_batch(take_batch(blobs)));
    CO_TRY_ASSIGN(const Bytes sum, co_await next(sizeof(uint64_t)));
    if (load_little<uint64_t>(sum.data()) != sum_.value()) {
      co_return damaged_state("the checksum of its objects does not match");
    }
    co_return std::move(copies_);
  }

 private:
  async::Task<Result<Bytes>> next(size_t bytes) {
    const MutableBytes piece = MutableBytes(buffer_).first(bytes);
    const auto fill = [this, piece] { return in_(piece); };
    CO_TRY(co_await pool_.run(fill));
    co_return Bytes(piece);
  }

  async::Task<Result<store::Mutation>> copy(const PlacedBlob& blob) {
    CO_TRY_ASSIGN(std::unique_ptr<store::BlobWriter> made,
                  co_await store_.create_blob(blob.placement, blob.ref.size_bytes));
    store::BlobWriter& writer = *made;
    for (uint64_t left = blob.ref.size_bytes; left > 0;) {
      CO_TRY_ASSIGN(const Bytes piece, co_await next(std::min(left, kStreamPieceBytes)));
      sum_.update(piece);
      CO_TRY(co_await writer.append(piece));
      left -= piece.size();
    }
    CO_TRY_ASSIGN(const store::BlobRef ref, co_await writer.finish());
    copies_.push_back({blob.placement, ref});
    store::Mutation adoption;
    adoption.placement = blob.placement;
    adoption.adopts.push_back(std::move(made));
    co_return std::move(adoption);
  }

  async::Task<Status> copy_batch(std::span<const PlacedBlob> batch) {
    std::vector<async::Task<Result<store::Sequence>>> commits;  // they begin when awaited
    for (const PlacedBlob& blob : batch) {
      CO_TRY_ASSIGN(store::Mutation adoption, co_await copy(blob));
      commits.push_back(store_.commit(std::move(adoption)));
    }
    const auto list = [&] { return folder_.add_loose(std::span(copies_).last(batch.size())); };
    CO_TRY(co_await pool_.run(list));
    const auto outcomes = co_await async::when_all(std::move(commits));
    for (const Result<store::Sequence>& outcome : outcomes) CO_TRY(outcome);
    co_return Status();
  }

  store::Store& store_;
  async::BlockingPool& pool_;
  StateFolder& folder_;
  const ReadBytes& in_;
  ByteVector buffer_ = ByteVector(kStreamPieceBytes);
  digest::Xxh3 sum_;
  std::vector<PlacedBlob> copies_;
};

async::Task<Status> probe_blob(store::Store& store, const PlacedBlob& blob) {
  CO_TRY_ASSIGN(const auto opened, co_await store.read_blob(blob.placement, blob.ref, 0, 1));
  async::ByteSource& source = *opened;
  CO_TRY(co_await source.next());
  co_return Status();
}

}  // namespace

async::Task<Status> write_blobs(store::Store& store, async::BlockingPool& pool,
                                std::span<const PlacedBlob> blobs, const WriteBytes& out) {
  std::string pending;
  const auto send = [&] { return out(as_bytes(pending)); };
  digest::Xxh3 sum;
  for (const PlacedBlob& blob : blobs) {
    CO_TRY_ASSIGN(const auto opened,
                  co_await store.read_blob(blob.placement, blob.ref, 0, blob.ref.size_bytes));
    async::ByteSource& source = *opened;
    while (true) {
      CO_TRY_ASSIGN(const Bytes piece, co_await source.next());
      if (piece.empty()) break;
      sum.update(piece);
      pending += as_text(piece);
      if (pending.size() < kStreamPieceBytes) continue;
      CO_TRY(co_await pool.run(send));
      pending.clear();
    }
  }
  std::array<std::byte, sizeof(uint64_t)> last{};
  store_little(last.data(), sum.value());
  pending += as_text(last);
  CO_TRY(co_await pool.run(send));
  co_return Status();
}

async::Task<Result<std::vector<PlacedBlob>>> read_blobs(store::Store& store,
                                                        async::BlockingPool& pool,
                                                        StateFolder& folder,
                                                        std::span<const PlacedBlob> blobs,
                                                        const ReadBytes& in) {
  BlobImport copier(store, pool, folder, in);
  Result<std::vector<PlacedBlob>> copies = co_await copier.run(blobs);
  co_return std::move(copies);
}

async::Task<Status> probe_blobs(store::Store& store, std::span<const PlacedBlob> blobs) {
  while (!blobs.empty()) {
    std::vector<async::Task<Status>> probes;
    for (const PlacedBlob& blob : take_batch(blobs)) probes.push_back(probe_blob(store, blob));
    const std::vector<Status> outcomes = co_await async::when_all(std::move(probes));
    for (const Status& outcome : outcomes) CO_TRY(outcome);
  }
  co_return Status();
}

}  // namespace strata::states
