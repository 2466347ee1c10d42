// CephPeerQueries: best-effort queries to peers over RADOS notify. Silent peers are skipped, not
// fenced.
#pragma once

#include "objstore/store/ceph/core.h"
#include "objstore/store/ceph/notify.h"
#include "objstore/store/peer_queries.h"

namespace strata::ceph_store {

class CephPeerQueries final : public store::PeerQueries {
 public:
  // The core outlives this.
  explicit CephPeerQueries(Core& core) : core_(core) {}

  void reply(std::string topic, Reply reply) override {
    core_.coordinator.reply(std::move(topic), std::move(reply));
  }

  [[nodiscard]] async::Task<Result<std::vector<std::string>>> ask(std::string topic,
                                                                  std::string query) override {
    constexpr NotifyTimeouts kShort{std::chrono::seconds(2), std::chrono::seconds(5)};
    std::shared_ptr<ceph::PoolConnection> connection = core_.pool->now();
    std::string message = topic + '\0' + query;
    CO_TRY_ASSIGN(Replies replies, co_await notify(std::move(connection), CephCoordinator::kObject,
                                                   std::move(message), kShort));
    std::vector<std::string> reply_texts;
    for (auto& response : replies.responses) {
      if (!response.second.empty()) reply_texts.push_back(std::move(response.second));
    }
    co_return std::move(reply_texts);
  }

 private:
  Core& core_;
};

}  // namespace strata::ceph_store
