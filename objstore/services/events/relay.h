// Relay: brings the events of all servers of a store to the listeners of this one.
//
// Each server has a collector. While a server has listeners, its relay fetches from all collectors,
// its own too, in rounds. An event that ended before another began comes at most one round after
// that one, so events are held for a round and then passed on by their sequencers.
//
// Thread rule: made and destroyed outside event loops; the rest from any thread.
#pragma once

#include <future>
#include <memory>

#include "common/base/thread_checker.h"
#include "common/runtime/async/loop_thread.h"
#include "objstore/services/events/collector.h"
#include "objstore/services/events/notifier.h"
#include "objstore/store/peer_queries.h"

namespace strata::events {

// Receives a relay's output for the listeners. Rounds are numbered from 1; a failed round is
// repeated under the same number.
class RelaySink {
 public:
  virtual ~RelaySink() = default;
  // Returns the buckets that have listeners now.
  [[nodiscard]] virtual BucketNames begin_round(uint64_t round) = 0;
  // Every server that replied now collects events for the buckets from begin_round().
  virtual void end_round(uint64_t round) = 0;
  // round: the one that fetched it.
  virtual void on_event(const object::Event& event, uint64_t round) = 0;
  // bucket: empty for all.
  virtual void on_missed(const std::string& bucket, uint64_t events, uint64_t round) = 0;
};

class Relay {
 public:
  // Returns once this server collects events for the peers that already have listeners. set_wanted:
  // as for Collector. `peers` and `sink` outlive the relay.
  [[nodiscard]] static Result<std::unique_ptr<Relay>> start(store::PeerQueries& peers,
                                                            RelaySink& sink,
                                                            std::function<void(bool)> set_wanted);
  // Gives peers a moment to fetch this server's last events.
  ~Relay();
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;

  // Buffers the event of a change made through this server.
  void keep(const object::Event& event);
  // There is a new listener.
  void wake();

 private:
  struct SharedState;
  struct RoundResult {
    uint64_t round = 0;
    std::vector<object::Event> events{};  // by sequencer
    std::map<std::string, uint64_t> missed{};
  };
  Relay(store::PeerQueries& peers, RelaySink& sink, std::function<void(bool)> set_wanted,
        std::unique_ptr<async::LoopThread> thread);
  async::detail::Detached run(std::promise<void> started, std::promise<void> ended);
  [[nodiscard]] async::Task<void> learn_subscribers() REQUIRES(on_loop_);
  // Runs fetch rounds until there are no listeners.
  [[nodiscard]] async::Task<void> gather() REQUIRES(on_loop_);
  [[nodiscard]] async::Task<Result<RoundResult>> fetch(FetchRequest& request) REQUIRES(on_loop_);
  [[nodiscard]] async::Task<void> pass_on(RoundResult& before, RoundResult& now) REQUIRES(on_loop_);

  store::PeerQueries& peers_;
  RelaySink& sink_;
  const std::shared_ptr<SharedState> shared_;
  std::future<void> ended_;
  ThreadChecker on_loop_;
  Notifier notifier_ GUARDED_BY(on_loop_);
  uint64_t round_ GUARDED_BY(on_loop_) = 1;
  std::map<uint64_t, uint64_t> last_reply_round_ GUARDED_BY(on_loop_);  // the round, by collector
  bool woken_ GUARDED_BY(on_loop_) = false;
  bool stopped_ GUARDED_BY(on_loop_) = false;

  std::unique_ptr<async::LoopThread> thread_;  // last, so destroyed first
};

}  // namespace strata::events
