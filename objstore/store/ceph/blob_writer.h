// BodyWriter: writes a blob to RADOS.
//
// Up to kSmallBytesMax it stays in memory and travels with the commit; a larger one is written in
// objects of kStripeBytes, some at the same time.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "common/net/ceph/call.h"
#include "objstore/store/ceph/core.h"

namespace strata::ceph_store {

// The attribute of a stripe that has the checksums of its blocks.
inline constexpr const char* kSumsAttribute = "sums";
[[nodiscard]] std::string block_sums(std::string_view object, Bytes stripe);

class BodyWriter final : public store::BlobWriter {
 public:
  BodyWriter(Core& core, std::shared_ptr<ceph::PoolConnection> connection, uint64_t placement,
             const store::BlobId& blob, std::optional<uint64_t> expected_bytes,
             ceph::ObjectKind kept);
  ~BodyWriter() override;

  void set_observer(std::shared_ptr<store::BlobObserver> observer) override {
    observer_ = std::move(observer);
  }
  [[nodiscard]] async::Task<Status> append(Bytes bytes) override;
  [[nodiscard]] async::Task<Result<store::BlobRef>> finish() override;

  // For the commit.
  [[nodiscard]] bool finished() const noexcept { return finished_; }
  [[nodiscard]] uint64_t placement() const noexcept { return placement_; }
  [[nodiscard]] const store::BlobRef& ref() const noexcept { return ref_; }
  [[nodiscard]] std::string_view small_bytes() const noexcept { return as_text(buffer_); }
  // Keeps the blob's objects because a row refers to it. If `sure` is false the commit's outcome is
  // unknown, and a peer checks for an orphan after this server has left.
  void keep(bool sure);
  // The whole blob uses one connection: after a reconnect, earlier writes may have been reclaimed.
  [[nodiscard]] const std::shared_ptr<ceph::PoolConnection>& connection() const noexcept {
    return connection_;
  }

 private:
  struct Body;
  struct Stripe;
  static async::detail::Detached write_stripe(std::shared_ptr<ceph::PoolConnection> connection,
                                              std::shared_ptr<Body> body,
                                              std::shared_ptr<Stripe> stripe, uint64_t number);
  [[nodiscard]] async::Task<Status> reserve_buffer(size_t bytes);
  [[nodiscard]] async::Task<Status> cut();
  [[nodiscard]] async::Task<Status> await_first();

  Core& core_;
  const std::shared_ptr<ceph::PoolConnection> connection_;
  const uint64_t placement_;
  const std::optional<uint64_t> expected_bytes_;
  std::shared_ptr<Body> body_;
  std::shared_ptr<store::BlobObserver> observer_;
  ByteVector buffer_;  // of the stripe that is being filled
  MemoryLease memory_;
  std::deque<std::shared_ptr<Stripe>> in_flight_;
  store::BlobRef ref_;
  bool finished_ = false;
};

}  // namespace strata::ceph_store
