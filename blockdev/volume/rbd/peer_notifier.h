// PeerNotifier: exchanges notifications of volume changes with peers and probes which peers are
// alive. It uses RADOS watch/notify on the records object (records.h), which every server watches.
//
// Thread rule: from any thread. `news` is called on one of librados' threads and must not wait.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>

#include "blockdev/volume/rbd/connection.h"
#include "common/base/bytes.h"

namespace strata::rbd {

class PeerNotifier {
 public:
  // A server that does not respond to a probe in this time counts as silent.
  static constexpr std::chrono::milliseconds kResponseTimeout{3000};

  [[nodiscard]] static Result<std::unique_ptr<PeerNotifier>> open(
      std::shared_ptr<Connection> connection, std::function<void()> news);
  ~PeerNotifier();
  PeerNotifier(const PeerNotifier&) = delete;
  PeerNotifier& operator=(const PeerNotifier&) = delete;

  // True if the watch has failed. The caller must open a new notifier.
  [[nodiscard]] bool broken() const noexcept { return broken_.load(std::memory_order_relaxed); }
  // Tells the peers to reload the volume list.
  void announce();
  // The clients (Cluster::number) that respond. Waits for all of them, up to kResponseTimeout.
  [[nodiscard]] Result<std::set<uint64_t>> live_clients();

 private:
  PeerNotifier(std::shared_ptr<Connection> connection, std::function<void()> news)
      : connection_(std::move(connection)), news_(std::move(news)) {}
  static void notified(void* notifier, uint64_t notify, uint64_t watch, uint64_t from, void* data,
                       size_t bytes);
  static void ended(void* notifier, uint64_t watch, int error);

  const std::shared_ptr<Connection> connection_;
  const std::function<void()> news_;
  uint64_t watch_ = 0;
  std::atomic<bool> broken_{false};
};

// The clients listed in a notify response (see librados.h); empty if it is malformed.
[[nodiscard]] std::set<uint64_t> responding_clients(Bytes response);

}  // namespace strata::rbd
