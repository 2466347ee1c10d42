// Buffers a blob into checksummed stripes, writes them in parallel, and removes abandoned ones.
#include "objstore/store/ceph/blob_writer.h"

#include <algorithm>

#include "common/base/digest/checksum.h"
#include "common/base/log.h"
#include "common/runtime/async/completion.h"
#include "common/runtime/async/take_memory.h"
#include "objstore/store/ceph/rados_ops.h"

namespace strata::ceph_store {
namespace {

constexpr size_t kStripesInFlight = 3;

}  // namespace

std::string block_sums(std::string_view object, Bytes stripe) {
  const uint64_t seed = digest::xxh3(as_bytes(object));
  std::string sums;
  for (size_t at = 0; at < stripe.size(); at += kBlockBytes) {
    const Bytes block = stripe.subspan(at, std::min<size_t>(kBlockBytes, stripe.size() - at));
    std::byte sum[sizeof(uint64_t)];
    store_little(sum, digest::xxh3(block, seed + at));
    sums.append(as_text(sum));
  }
  return sums;
}

// The objects of a large blob. Dropping the last reference removes them, unless they are kept.
struct BodyWriter::Body {
  Body(Core& owner, const store::BlobId& id, ceph::ObjectKind how)
      : core(owner), blob(id), kept(how) {}
  Body(const Body&) = delete;
  Body& operator=(const Body&) = delete;
  ~Body() {
    if (stripes == 0) return;
    if (owned) core.names.end(blob);
    if (stays) return;
    core.run_later([&at = core, id = blob, count = stripes] { return remove(at, id, count); });
  }
  static async::Task<void> remove(Core& core, store::BlobId blob, uint64_t stripes) {
    const Result<uint64_t> removed = co_await remove_stripes(core, blob, 0, stripes);
    if (removed.ok()) {
      core.names.end(blob);
    } else {
      // The id stays registered, so a peer checks for the orphan after this server has left.
      log::warning("cluster.body", {{"error", removed.error().to_string()}});
    }
  }

  Core& core;
  const store::BlobId blob;
  const ceph::ObjectKind kept;
  uint64_t stripes = 0;
  bool stays = false;
  bool owned = false;
};

struct BodyWriter::Stripe {
  ByteVector bytes;
  MemoryLease memory;
  async::Completion<int> written;
  async::Completion<bool> seen;
};

BodyWriter::BodyWriter(Core& core, std::shared_ptr<ceph::PoolConnection> connection,
                       uint64_t placement, const store::BlobId& blob,
                       std::optional<uint64_t> expected_bytes, ceph::ObjectKind kept)
    : core_(core),
      connection_(std::move(connection)),
      placement_(placement),
      expected_bytes_(expected_bytes),
      body_(std::make_shared<Body>(core, blob, kept)) {
  ref_.id = blob;
}

BodyWriter::~BodyWriter() = default;

void BodyWriter::keep(bool sure) {
  body_->stays = true;
  body_->owned = sure;
}

// Grows the buffer to the expected length, at most a stripe. If the length is unknown, a blob that
// outgrows kSmallBytesMax gets a whole stripe.
async::Task<Status> BodyWriter::reserve_buffer(size_t bytes) {
  const size_t needed = buffer_.size() + bytes;
  if (needed <= buffer_.capacity()) co_return Status();
  uint64_t wanted = needed <= kSmallBytesMax ? kSmallBytesMax : kStripeBytes;
  if (expected_bytes_) {
    const uint64_t left = *expected_bytes_ - std::min(*expected_bytes_, ref_.size_bytes);
    wanted = std::clamp<uint64_t>(buffer_.size() + left, needed, kStripeBytes);
  }
  CO_TRY_ASSIGN(MemoryLease more, co_await async::take_memory(core_.memory, wanted));
  buffer_.reserve(wanted);
  memory_ = std::move(more);
  co_return Status();
}

async::Task<Status> BodyWriter::append(Bytes bytes) {
  while (!bytes.empty()) {
    if (buffer_.size() == kStripeBytes) CO_TRY(co_await cut());
    const size_t count = std::min<size_t>(bytes.size(), kStripeBytes - buffer_.size());
    CO_TRY(co_await reserve_buffer(count));
    buffer_.insert(buffer_.end(), bytes.begin(), bytes.begin() + static_cast<ptrdiff_t>(count));
    ref_.size_bytes += count;
    bytes = bytes.subspan(count);
  }
  co_return Status();
}

async::detail::Detached BodyWriter::write_stripe(std::shared_ptr<ceph::PoolConnection> connection,
                                                 std::shared_ptr<Body> body,
                                                 std::shared_ptr<Stripe> stripe, uint64_t number) {
  store::Background& background = body->core.background;
  std::string object = stripe_object(body->blob, number);
  int rc = 0;
  {
    WriteOp op(std::move(connection));
    op.kept(body->kept);
    op.write(stripe->bytes);
    op.set_attribute(kSumsAttribute, block_sums(object, stripe->bytes));
    rc = co_await op.run(std::move(object));
  }
  stripe->written.set(rc);
  stripe.reset();
  body.reset();
  background.leave();
}

async::Task<Status> BodyWriter::cut() {
  if (in_flight_.size() == kStripesInFlight) CO_TRY(co_await await_first());
  const auto stripe = std::make_shared<Stripe>();
  stripe->bytes = std::exchange(buffer_, ByteVector());
  stripe->memory = std::exchange(memory_, MemoryLease());
  in_flight_.push_back(stripe);
  if (observer_) {
    observer_->observe(stripe->bytes, [stripe] { stripe->seen.set(true); });
  } else {
    stripe->seen.set(true);
  }
  if (body_->stripes == 0) core_.names.begin(body_->blob);
  core_.background.enter();
  write_stripe(connection_, body_, stripe, body_->stripes++);
  co_return Status();
}

async::Task<Status> BodyWriter::await_first() {
  const std::shared_ptr<Stripe> first = std::move(in_flight_.front());
  in_flight_.pop_front();
  auto& written = first->written;
  auto& seen = first->seen;
  const int rc = co_await written;
  (void)co_await seen;
  if (rc >= 0) co_return Status();
  Error failed = cluster_error(rc, "writing a body");
  if (failed.code == Code::kNoSpace) core_.full = true;
  co_return std::move(failed);
}

async::Task<Result<store::BlobRef>> BodyWriter::finish() {
  if (ref_.size_bytes <= kSmallBytesMax) {
    ref_.in_index = true;
    if (observer_) {
      async::Completion<bool> seen;
      observer_->observe(buffer_, [&seen] { seen.set(true); });
      (void)co_await seen;
    }
  } else {
    CO_TRY(co_await cut());
    while (!in_flight_.empty()) CO_TRY(co_await await_first());
  }
  finished_ = true;
  co_return ref_;
}

}  // namespace strata::ceph_store
