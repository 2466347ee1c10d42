// Adapts the Coordinator's coroutines to blocking callers and handlers.
#include "objstore/store/ceph/cluster_peers.h"

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/runtime/async/blocking_pool.h"

namespace strata::ceph_store {
namespace {

class LeaseAsLock final : public worker::PeerLock {
 public:
  explicit LeaseAsLock(std::unique_ptr<store::Lease> lease) : lease_(std::move(lease)) {}
  [[nodiscard]] bool held() const override { return lease_->held(); }

 private:
  const std::unique_ptr<store::Lease> lease_;
};

async::Task<void> run_blocking_handler(async::BlockingPool& pool,
                                       worker::Peers::TopicHandler handler, std::string text) {
  const auto work = [&handler, &text] {
    handler(text);
    return Status();
  };
  (void)co_await pool.run(work);
}

class ClusterPeers final : public worker::Peers {
 public:
  ClusterPeers(store::Coordinator& others, async::LoopThreads& loops)
      : others_(others), loops_(loops) {}

  [[nodiscard]] bool shared() const noexcept override { return true; }
  void subscribe(const std::string& topic, TopicHandler handler) override {
    if (!handler) return others_.subscribe(topic, nullptr);
    others_.subscribe(topic, [this, handler = std::move(handler)](std::string text) {
      return run_blocking_handler(handler_pool_, handler, std::move(text));
    });
  }
  Status call(const std::string& topic, const std::string& text) override {
    return loops_.run(others_.call(topic, text));
  }

 private:
  Result<std::unique_ptr<worker::PeerLock>> take(const std::string& name) override {
    // Clients choose parts of names: any length, any bytes.
    auto lease = loops_.run(others_.lease(codec::to_hex(digest::sha256(as_bytes(name)))));
    if (lease.ok()) {
      return std::unique_ptr<worker::PeerLock>(std::make_unique<LeaseAsLock>(std::move(*lease)));
    }
    if (lease.error().code == Code::kBusy) return std::unique_ptr<worker::PeerLock>();
    return std::move(lease).error();
  }

  store::Coordinator& others_;
  async::LoopThreads& loops_;
  // A dedicated pool: all threads of any other may be waiting for peers' responses.
  async::BlockingPool handler_pool_{"peers", 2};
};

}  // namespace

std::unique_ptr<worker::Peers> make_peers(store::Coordinator* others, async::LoopThreads& loops) {
  if (others == nullptr) return std::make_unique<worker::Peers>();
  return std::make_unique<ClusterPeers>(*others, loops);
}

}  // namespace strata::ceph_store
