// Adapts the Coordinator's coroutines to blocking callers and handlers.
#include "objstore/cluster/cluster_peers.h"

#include "common/async/blocking_pool.h"
#include "common/codec/text.h"
#include "common/digest/checksum.h"

namespace strata::cluster {
namespace {

class LeaseAsLock final : public worker::PeerLock {
 public:
  explicit LeaseAsLock(std::unique_ptr<replica::Lease> lease) : lease_(std::move(lease)) {}
  [[nodiscard]] bool held() const override { return lease_->held(); }

 private:
  const std::unique_ptr<replica::Lease> lease_;
};

async::Task<void> answer_blocking(async::BlockingPool& pool, worker::Peers::Answer answer,
                                  std::string text) {
  const auto work = [&answer, &text] {
    answer(text);
    return Status();
  };
  (void)co_await pool.run(work);
}

class ClusterPeers final : public worker::Peers {
 public:
  ClusterPeers(replica::Gateways& others, async::LoopThreads& loops)
      : others_(others), loops_(loops) {}

  [[nodiscard]] bool shared() const noexcept override { return true; }
  void answer(const std::string& topic, Answer answer) override {
    if (!answer) return others_.answer(topic, nullptr);
    others_.answer(topic, [this, answer = std::move(answer)](std::string text) {
      return answer_blocking(answering_, answer, std::move(text));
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

  replica::Gateways& others_;
  async::LoopThreads& loops_;
  // A dedicated pool: all threads of any other may be waiting for peers' responses.
  async::BlockingPool answering_{"peers", 2};
};

}  // namespace

std::unique_ptr<worker::Peers> make_peers(replica::Gateways* others, async::LoopThreads& loops) {
  if (others == nullptr) return std::make_unique<worker::Peers>();
  return std::make_unique<ClusterPeers>(*others, loops);
}

}  // namespace strata::cluster
