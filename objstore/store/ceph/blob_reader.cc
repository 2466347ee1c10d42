// Reads small blobs from their shard, and large ones from stripe objects with read-ahead.
#include "objstore/store/ceph/blob_reader.h"

#include <algorithm>
#include <deque>

#include "common/base/digest/checksum.h"
#include "common/base/log.h"
#include "common/runtime/async/completion.h"
#include "common/runtime/async/take_memory.h"
#include "objstore/store/ceph/blob_writer.h"
#include "objstore/store/ceph/data_pool.h"
#include "objstore/store/ceph/omap_entries.h"
#include "objstore/store/ceph/rados_ops.h"

namespace strata::ceph_store {
namespace {

constexpr size_t kPiecesAhead = 4;
constexpr int kShardReadAttemptsMax = 1000;  // for a shard that is being split

Error damaged(Core& core, const store::BlobId& blob) {
  ++core.corrupt_found;
  log::error("cluster.corrupt", {{"body", stripe_object(blob, 0)}});
  return {Code::kCorrupt,
          "the data does not match its checksum: the cluster gave other bytes than were written"};
}

class OwnedSource final : public async::ByteSource {
 public:
  OwnedSource(std::string bytes, uint64_t offset, uint64_t length)
      : bytes_(std::move(bytes)), left_(as_bytes(bytes_).subspan(offset, length)) {}
  async::Task<Result<Bytes>> next() override { co_return std::exchange(left_, Bytes()); }
  [[nodiscard]] bool ended() const noexcept override { return left_.empty(); }

 private:
  std::string bytes_;
  Bytes left_;
};

async::Task<Result<std::string>> read_small(Core& core, uint64_t placement, store::BlobRef blob) {
  if (std::optional<std::string> cached = core.small_bodies.take(blob.id))
    co_return std::move(*cached);
  const std::string name = body_name(placement, blob.id);
  for (int attempt = 0; attempt < kShardReadAttemptsMax; ++attempt) {
    const std::shared_ptr<const ShardList> list = core.shards.list();
    const Shard& shard = list->of(placement);
    ReadOp op(*core.pool);
    op.read_named({name});
    const int rc = co_await op.run(shard.object());
    if (rc == kErrNotFound) {
      CO_TRY(co_await core.shards.refresh(list, shard));
      continue;
    }
    if (rc < 0) co_return cluster_error(rc, "reading a body");
    if (op.named.empty()) co_return damaged(core, blob.id);
    const Result<Value> value = open_value(name, op.named.front().value);
    if (!value.ok() || value->bytes.size() != blob.size_bytes) co_return damaged(core, blob.id);
    co_return std::string(value->bytes);
  }
  co_return Error(Code::kBusy, "the shard is being divided; try again");
}

// A read in flight of part of one stripe.
struct Piece {
  BufferPool::Buffer buffer;
  uint64_t stripe = 0;
  uint64_t offset = 0;  // in the stripe, at the start of a block
  uint64_t length = 0;
  uint64_t stripe_bytes = 0;
  async::Completion<Status> read;
};

Status check_piece(Core& core, const store::BlobId& blob, const Piece& piece,
                   std::string_view object, const ReadOp& op) {
  const auto sums = op.attributes.find(kSumsAttribute);
  const uint64_t blocks = (piece.stripe_bytes + kBlockBytes - 1) / kBlockBytes;
  if (op.bytes != piece.length || sums == op.attributes.end() ||
      sums->second.size() != blocks * sizeof(uint64_t)) {
    return damaged(core, blob);
  }
  const uint64_t seed = digest::xxh3(as_bytes(object));
  const Bytes table = as_bytes(sums->second);
  for (uint64_t at = 0; at < piece.length; at += kBlockBytes) {
    const Bytes block =
        Bytes(piece.buffer.bytes()).subspan(at, std::min(kBlockBytes, piece.length - at));
    const uint64_t position = piece.offset + at;
    const auto stated =
        load_little<uint64_t>(table.data() + position / kBlockBytes * sizeof(uint64_t));
    if (digest::xxh3(block, seed + position) != stated) return damaged(core, blob);
  }
  return {};
}

async::detail::Detached read_piece(Core& core, std::shared_ptr<ceph::PoolConnection> connection,
                                   store::BlobId blob, std::shared_ptr<Piece> piece) {
  const std::string object = stripe_object(blob, piece->stripe);
  Status outcome;
  {
    ReadOp op(std::move(connection));
    op.kept(how_kept(blob));
    op.read_bytes(piece->offset, piece->buffer.bytes().first(piece->length));
    op.read_attributes();
    const int rc = co_await op.run(object);
    if (rc == kErrNotFound) {
      outcome = damaged(core, blob);
    } else if (rc < 0) {
      outcome = cluster_error(rc, "reading a body");
    } else {
      outcome = check_piece(core, blob, *piece, object, op);
    }
  }
  piece->read.set(std::move(outcome));
  piece.reset();
  core.background.leave();
}

class StripeSource final : public async::ByteSource {
 public:
  StripeSource(Core& core, std::shared_ptr<ceph::PoolConnection> connection,
               const store::BlobRef& blob, uint64_t offset, uint64_t length)
      : core_(core),
        connection_(std::move(connection)),
        blob_(blob),
        requested_until_(offset),
        position_(offset),
        end_(offset + length) {}

  async::Task<Status> fill() {
    CO_TRY(co_await start_reads());
    current_ = std::move(ahead_.front());
    ahead_.pop_front();
    auto& read = current_->read;
    CO_TRY(co_await read);
    // A reader that wants a second piece usually wants all of them.
    window_ = std::min(window_ * 2, kPiecesAhead);
    const uint64_t start = current_->stripe * kStripeBytes + current_->offset;
    const uint64_t stop = std::min(end_, start + current_->length);
    left_ = Bytes(current_->buffer.bytes()).subspan(position_ - start, stop - position_);
    position_ = stop;
    co_return Status();
  }

  async::Task<Result<Bytes>> next() override {
    if (left_.empty() && position_ < end_) CO_TRY(co_await fill());
    co_return std::exchange(left_, Bytes());
  }
  [[nodiscard]] bool ended() const noexcept override { return left_.empty() && position_ == end_; }

 private:
  async::Task<Status> start_reads() {
    while (requested_until_ < end_ && ahead_.size() < window_) {
      // Read-ahead uses only spare memory.
      if (memory_.bytes() == 0) {
        CO_TRY_ASSIGN(memory_, co_await async::take_memory(core_.memory, kPieceBytes));
      } else if (!ahead_.empty() &&
                 !memory_.grow_to(core_.memory, (ahead_.size() + 2) * kPieceBytes)) {
        break;
      }
      const auto piece = std::make_shared<Piece>();
      piece->stripe = requested_until_ / kStripeBytes;
      piece->offset = round_down(requested_until_ % kStripeBytes, kBlockBytes);
      piece->stripe_bytes = std::min(kStripeBytes, blob_.size_bytes - piece->stripe * kStripeBytes);
      const uint64_t wanted = end_ - piece->stripe * kStripeBytes - piece->offset;
      piece->length = std::min({kPieceBytes, piece->stripe_bytes - piece->offset,
                                round_up(std::min(wanted, kPieceBytes), kBlockBytes)});
      piece->buffer = core_.pieces.take();
      requested_until_ = piece->stripe * kStripeBytes + piece->offset + piece->length;
      ahead_.push_back(piece);
      core_.background.enter();
      read_piece(core_, connection_, blob_.id, piece);
    }
    co_return Status();
  }

  Core& core_;
  // Peers keep a dropped blob only for readers registered under this connection.
  const std::shared_ptr<ceph::PoolConnection> connection_;
  const store::BlobRef blob_;
  uint64_t requested_until_;
  uint64_t position_;
  const uint64_t end_;
  size_t window_ = 1;
  MemoryLease memory_;
  std::deque<std::shared_ptr<Piece>> ahead_;
  std::shared_ptr<Piece> current_;
  Bytes left_;
};

}  // namespace

async::Task<Result<std::unique_ptr<async::ByteSource>>> read_body(Core& core, uint64_t placement,
                                                                  store::BlobRef blob,
                                                                  uint64_t offset,
                                                                  uint64_t length) {
  if (offset > blob.size_bytes || length > blob.size_bytes - offset) {
    co_return Error(Code::kOutOfRange, "the range lies outside the blob");
  }
  if (length == 0) {
    co_return std::unique_ptr<async::ByteSource>(std::make_unique<OwnedSource>("", 0, 0));
  }
  if (blob.in_index) {
    CO_TRY_ASSIGN(std::string bytes, co_await read_small(core, placement, blob));
    co_return std::unique_ptr<async::ByteSource>(
        std::make_unique<OwnedSource>(std::move(bytes), offset, length));
  }
  const std::shared_ptr<ceph::PoolConnection> connection = core.pool->now();
  CO_TRY(co_await open_body_pool(core, connection, blob.id));
  auto source = std::make_unique<StripeSource>(core, connection, blob, offset, length);
  CO_TRY(co_await source->fill());
  co_return std::unique_ptr<async::ByteSource>(std::move(source));
}

}  // namespace strata::ceph_store
