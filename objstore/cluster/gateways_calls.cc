// CephCoordinator: outgoing calls and queries, and fencing of peers that do not respond.
#include <algorithm>
#include <cerrno>

#include "common/base/log.h"
#include "objstore/cluster/gateways.h"
#include "objstore/cluster/notify.h"
#include "objstore/cluster/operations.h"

namespace strata::cluster {
namespace {

// Timeouts for peers that respond but do not finish, and for a cluster that delivers no notify.
constexpr Duration kNotDoneMax = std::chrono::seconds(32);
constexpr Duration kAskingMax = std::chrono::seconds(60);
// Paces retries: a notify returns at once if it has no watcher to wait for.
constexpr Duration kAskEvery = std::chrono::milliseconds(250);
constexpr uint64_t kRegisteredMax = 10'000;

}  // namespace

async::Task<Status> Line::call(std::string topic, std::string text) {
  const Deadline end = Deadline::after(kNotDoneMax);
  Status told =
      Error(Code::kBusy, "another gateway is not done with what it has under way; try again");
  do {
    const Result<Answers> answers = co_await ask(topic, text);
    if (!answers.ok()) {
      told = answers.error();
      // The change may be committed, so a retry may find nothing to do and broadcast nothing.
      owes_news_ = true;
      break;
    }
    const auto done = [](const auto& answer) { return answer.second != kNotYet; };
    if (std::ranges::all_of(*answers, done)) co_return Status();
  } while (!end.passed(std::chrono::steady_clock::now()));
  co_return told;
}

async::Task<Result<Line::Registered>> Line::registered() {
  ReadOp op(pool_);
  op.read_after(std::string(), std::string(), kRegisteredMax);
  const int answer = co_await op.run(kObject);
  if (answer < 0) co_return cluster_error(answer, "looking for the other gateways");
  Registered found;
  for (const Entry& entry : op.after) {
    CO_TRY_ASSIGN(Registration registration, parse_registration(entry.value));
    found[gateway_of(entry.name)] = std::move(registration);
  }
  co_return std::move(found);
}

async::Task<Result<Line::Registered>> Line::others_alive() {
  CO_TRY_ASSIGN(const Registered all, co_await registered());
  const std::shared_ptr<ceph::PoolConnection> connection = pool_.now();
  Registered alive;
  for (const auto& one : all) {
    if (one.first == number_) continue;
    if (connection->cluster->life_sign().has_ended(one.second.life_sign)) {
      CO_TRY(co_await cut_off(one.first, "it has ended, or another server has cut it off"));
    } else {
      alive.insert(one);
    }
  }
  co_return std::move(alive);
}

async::Task<Result<Line::Answers>> Line::ask(std::string topic, std::string text) {
  // A registered peer is already watching. A peer that joins later has no stale state.
  CO_TRY_ASSIGN(Registered awaited, co_await others_alive());
  const std::string message = topic + '\0' + text;
  const Deadline end = Deadline::after(kAskingMax);
  // Tracked per query: admit() relies on the time since the query was first sent.
  ceph::Silences silences;
  Answers answers;
  while (true) {
    const SteadyTime asked = std::chrono::steady_clock::now();
    CO_TRY_ASSIGN(const Replies replies, co_await notify(pool_.now(), kObject, message));
    const SteadyTime now = std::chrono::steady_clock::now();
    for (const auto& [gateway, said] : replies.answers) {
      answers[gateway] = said;
      awaited.erase(gateway);
    }
    if (awaited.empty()) co_return std::move(answers);
    const bool heard = replies.answers.contains(number_);
    if (!heard) silences.unheard();
    if (const SteadyTime back = watch_returned_; back != SteadyTime()) silences.returned(back);
    // Some may have left or ended meanwhile.
    CO_TRY_ASSIGN(const Registered alive, co_await others_alive());
    for (auto one = awaited.begin(); one != awaited.end();) {
      const bool there = alive.contains(one->first);
      const bool overdue = there && heard && silences.missed(one->first, asked, now);
      if (overdue) CO_TRY(co_await cut_off(one->first, "it did not answer"));
      one = there && !overdue ? std::next(one) : awaited.erase(one);
    }
    if (awaited.empty()) co_return std::move(answers);
    if (end.passed(now)) co_return cluster_error(-ETIMEDOUT, {});
    co_await async::sleep_until(Deadline::at(asked + kAskEvery));
  }
}

async::Task<Status> Line::cut_off(uint64_t gateway, const char* why) {
  {
    const MutexLock lock(mutex_);
    if (cut_off_.contains(gateway)) co_return Status();
  }
  // Read again: one that has just left in good order is not fenced.
  const std::string name = registration_name(gateway);
  ReadOp read(pool_);
  read.read_named({name});
  int answer = co_await read.run(kObject);
  if (answer < 0) co_return cluster_error(answer, "looking for another gateway");
  if (read.named.empty()) co_return Status();
  CO_TRY_ASSIGN(Registration entry, parse_registration(read.named.front().value));
  const std::shared_ptr<ceph::PoolConnection> connection = pool_.now();
  // Even if a peer has already fenced it: this server needs the OSD map that says so.
  const auto fence = [&] { return connection->cluster->fence(entry.address); };
  CO_TRY(co_await ground_.blocking.run(fence));
  if (entry.life_sign != ceph::LifeSign::kEnded) {
    log::warning("cluster.cut_off",
                 {{"gateway", gateway}, {"address", entry.address}, {"why", why}});
    // It may have changed something and told nobody.
    owes_news_ = true;
    // So that nobody else waits for it.
    entry.life_sign = ceph::LifeSign::kEnded;
    WriteOp note(connection);
    note.require_entry(name, read.named.front().value);
    note.set(name, render_registration(entry));
    answer = co_await note.run(kObject);
    if (answer < 0 && answer != kAnswerOther) co_return cluster_error(answer, "noting a death");
  }
  const MutexLock lock(mutex_);
  cut_off_.insert(gateway);
  co_return Status();
}

async::detail::Detached Line::tell_news() {
  std::string topic(kEverything);
  const Result<Answers> told = co_await ask(std::move(topic), std::string());
  if (!told.ok()) owes_news_ = true;
  tells_news_ = false;
  ground_.background.leave();
}

async::Task<Status> Line::cut_off_ended() {
  CO_TRY(co_await others_alive());
  co_return Status();
}

}  // namespace strata::cluster
