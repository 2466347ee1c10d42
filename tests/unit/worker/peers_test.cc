#include "common/runtime/worker/peers.h"

#include <gtest/gtest.h>

#include <thread>
#include <vector>

namespace strata::worker {
namespace {

// One of several servers; `pool` stands for their store.
class PoolPeer final : public Peers {
 public:
  explicit PoolPeer(Peers& pool) : pool_(pool) {}
  [[nodiscard]] bool shared() const noexcept override { return true; }

 private:
  Result<std::unique_ptr<PeerLock>> take(const std::string& name) override {
    auto taken = pool_.lock(name, {});
    return taken.ok() ? std::move(*taken) : nullptr;
  }

  Peers& pool_;
};

TEST(Peers, a_lock_is_seen_by_all_until_it_is_given_back) {
  Peers pool;
  PoolPeer a(pool);
  PoolPeer b(pool);
  auto mine = a.lock("work").value();
  for (Peers* const one : {&a, &b}) {
    EXPECT_TRUE(one->is_locked("work").value());
    EXPECT_FALSE(one->is_locked("other work").value());
    EXPECT_EQ(one->lock("work", {}).error().reason, kLockTaken);
  }
  mine.reset();
  EXPECT_FALSE(b.is_locked("work").value());
  EXPECT_TRUE(b.lock("work", {}).ok()) << "neither a question nor a failed attempt keeps it";
}

TEST(Peers, threads_of_all_servers_take_turns) {
  Peers pool;
  PoolPeer a(pool);
  PoolPeer b(pool);
  int count = 0;
  std::vector<std::jthread> threads;
  for (Peers* const one : {&a, &a, &b, &b}) {
    threads.emplace_back([&count, one] {
      for (int i = 0; i < 50; ++i) {
        const auto mine = one->lock("count").value();
        const int before = count;
        std::this_thread::yield();
        count = before + 1;
      }
    });
  }
  threads.clear();
  EXPECT_EQ(count, 200);
}

}  // namespace
}  // namespace strata::worker
