// CephCoordinator: outgoing calls and queries, and fencing of peers that do not respond.
#include <algorithm>
#include <cerrno>

#include "common/base/log.h"
#include "objstore/store/ceph/ceph_coordinator.h"
#include "objstore/store/ceph/notify.h"
#include "objstore/store/ceph/rados_ops.h"

namespace strata::ceph_store {
namespace {

// Timeouts for peers that respond but do not finish, and for a cluster that delivers no notify.
constexpr Duration kNotDoneMax = std::chrono::seconds(32);
constexpr Duration kQueryTimeout = std::chrono::seconds(60);
// Paces retries: a notify returns at once if it has no watcher to wait for.
constexpr Duration kQueryRetryInterval = std::chrono::milliseconds(250);
constexpr uint64_t kRegisteredMax = 10'000;

}  // namespace

async::Task<Status> CephCoordinator::call(std::string topic, std::string text) {
  const Deadline end = Deadline::after(kNotDoneMax);
  Status outcome =
      Error(Code::kBusy, "another gateway is not done with what it has under way; try again");
  do {
    const Result<Responses> responses = co_await ask(topic, text);
    if (!responses.ok()) {
      outcome = responses.error();
      // The change may be committed, so a retry may find nothing to do and broadcast nothing.
      resync_owed_ = true;
      break;
    }
    const auto done = [](const auto& response) { return response.second != kNotYet; };
    if (std::ranges::all_of(*responses, done)) co_return Status();
  } while (!end.passed(std::chrono::steady_clock::now()));
  co_return outcome;
}

async::Task<Result<CephCoordinator::Registered>> CephCoordinator::registered() {
  ReadOp op(pool_);
  op.read_after(std::string(), std::string(), kRegisteredMax);
  const int rc = co_await op.run(kObject);
  if (rc < 0) co_return cluster_error(rc, "looking for the other gateways");
  Registered found;
  for (const Entry& entry : op.after) {
    CO_TRY_ASSIGN(Registration registration, parse_registration(entry.value));
    found[peer_of(entry.name)] = std::move(registration);
  }
  co_return std::move(found);
}

async::Task<Result<CephCoordinator::Registered>> CephCoordinator::live_peers() {
  CO_TRY_ASSIGN(const Registered all, co_await registered());
  const std::shared_ptr<ceph::PoolConnection> connection = pool_.now();
  Registered alive;
  for (const auto& one : all) {
    if (one.first == number_) continue;
    if (connection->cluster->liveness_token().has_ended(one.second.liveness_token)) {
      CO_TRY(co_await fence_peer(one.first, "it has ended, or another server has cut it off"));
    } else {
      alive.insert(one);
    }
  }
  co_return std::move(alive);
}

async::Task<Result<CephCoordinator::Responses>> CephCoordinator::ask(std::string topic,
                                                                     std::string text) {
  // A registered peer is already watching. A peer that joins later has no stale state.
  CO_TRY_ASSIGN(Registered awaited, co_await live_peers());
  const std::string message = topic + '\0' + text;
  const Deadline end = Deadline::after(kQueryTimeout);
  // Tracked per query: admit() relies on the time since the query was first sent.
  ceph::FailureDetector failure_detector;
  Responses responses;
  while (true) {
    const SteadyTime asked = std::chrono::steady_clock::now();
    CO_TRY_ASSIGN(const Replies replies, co_await notify(pool_.now(), kObject, message));
    const SteadyTime now = std::chrono::steady_clock::now();
    for (const auto& [peer, reply_text] : replies.responses) {
      responses[peer] = reply_text;
      awaited.erase(peer);
    }
    if (awaited.empty()) co_return std::move(responses);
    const bool self_replied = replies.responses.contains(number_);
    if (!self_replied) failure_detector.probe_lost();
    if (const SteadyTime back = watch_returned_; back != SteadyTime())
      failure_detector.reconnected(back);
    // Peers may have left or exited meanwhile.
    CO_TRY_ASSIGN(const Registered alive, co_await live_peers());
    for (auto one = awaited.begin(); one != awaited.end();) {
      const bool there = alive.contains(one->first);
      const bool overdue = there && self_replied && failure_detector.missed(one->first, asked, now);
      if (overdue) CO_TRY(co_await fence_peer(one->first, "it did not answer"));
      one = there && !overdue ? std::next(one) : awaited.erase(one);
    }
    if (awaited.empty()) co_return std::move(responses);
    if (end.passed(now)) co_return cluster_error(-ETIMEDOUT, {});
    co_await async::sleep_until(Deadline::at(asked + kQueryRetryInterval));
  }
}

async::Task<Status> CephCoordinator::fence_peer(uint64_t peer, const char* why) {
  {
    const MutexLock lock(mutex_);
    if (fenced_.contains(peer)) co_return Status();
  }
  // Reread the registration: a peer that has just shut down cleanly is not fenced.
  const std::string name = registration_name(peer);
  ReadOp read(pool_);
  read.read_named({name});
  int rc = co_await read.run(kObject);
  if (rc < 0) co_return cluster_error(rc, "looking for another gateway");
  if (read.named.empty()) co_return Status();
  CO_TRY_ASSIGN(Registration entry, parse_registration(read.named.front().value));
  const std::shared_ptr<ceph::PoolConnection> connection = pool_.now();
  // Even if a peer has already fenced it: this server needs the OSD map that says so.
  const auto fence = [&] { return connection->cluster->fence(entry.address); };
  CO_TRY(co_await deps_.blocking.run(fence));
  if (entry.liveness_token != ceph::LivenessToken::kEnded) {
    log::warning("cluster.cut_off", {{"gateway", peer}, {"address", entry.address}, {"why", why}});
    // The fenced peer may have committed a change without broadcasting it.
    resync_owed_ = true;
    // Mark the peer as exited, so that no other server waits for it.
    entry.liveness_token = ceph::LivenessToken::kEnded;
    WriteOp mark_ended(connection);
    mark_ended.require_entry(name, read.named.front().value);
    mark_ended.set(name, render_registration(entry));
    rc = co_await mark_ended.run(kObject);
    if (rc < 0 && rc != kErrCompareFailed) co_return cluster_error(rc, "noting a death");
  }
  const MutexLock lock(mutex_);
  fenced_.insert(peer);
  co_return Status();
}

async::detail::Detached CephCoordinator::broadcast_resync() {
  std::string topic(kEverything);
  const Result<Responses> outcome = co_await ask(std::move(topic), std::string());
  if (!outcome.ok()) resync_owed_ = true;
  broadcasting_resync_ = false;
  deps_.background.leave();
}

async::Task<Status> CephCoordinator::fence_exited_peers() {
  CO_TRY(co_await live_peers());
  co_return Status();
}

}  // namespace strata::ceph_store
