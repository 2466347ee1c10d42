// Bulletin: tells the other gateways that the list of volumes has changed, hears it from them, and
// finds out which of them live. Every gateway watches the object of the list (records.h).
//
// Thread rule: from any thread. `news` is called on one of librados' threads and must not wait.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>

#include "blockdev/rbd/link.h"
#include "common/base/bytes.h"

namespace strata::rbd {

class Bulletin {
 public:
  // How long a gateway that is asked may take to answer before it counts as silent.
  static constexpr std::chrono::milliseconds kAnswerMax{3000};

  [[nodiscard]] static Result<std::unique_ptr<Bulletin>> open(std::shared_ptr<Link> link,
                                                              std::function<void()> news);
  ~Bulletin();
  Bulletin(const Bulletin&) = delete;
  Bulletin& operator=(const Bulletin&) = delete;

  // The cluster does not tell it any news: open another one.
  [[nodiscard]] bool broken() const noexcept { return broken_.load(std::memory_order_relaxed); }
  // The others look at the list again.
  void tell();
  // The clients (Cluster::number) that answer. Waits as long as one does not, kAnswerMax at most.
  [[nodiscard]] Result<std::set<uint64_t>> living();

 private:
  Bulletin(std::shared_ptr<Link> link, std::function<void()> news)
      : link_(std::move(link)), news_(std::move(news)) {}
  static void notified(void* bulletin, uint64_t notify, uint64_t watch, uint64_t from, void* data,
                       size_t bytes);
  static void ended(void* bulletin, uint64_t watch, int error);

  const std::shared_ptr<Link> link_;
  const std::function<void()> news_;
  uint64_t watch_ = 0;
  std::atomic<bool> broken_{false};
};

// The clients in the answer to a notification, as librados.h describes it. Nothing if it is not
// one.
[[nodiscard]] std::set<uint64_t> answering_clients(Bytes answer);

}  // namespace strata::rbd
