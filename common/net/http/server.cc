// Accepts connections, distributes them over the loops and shuts down gracefully.
#include "common/net/http/server.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <condition_variable>
#include <optional>
#include <utility>

#include "common/base/check.h"
#include "common/base/descriptor_shortage.h"
#include "common/base/descriptors.h"
#include "common/base/log.h"
#include "common/base/mutex.h"
#include "common/base/random.h"
#include "common/net/http/connection.h"
#include "common/net/http/shard.h"
#include "common/net/http/stall_monitor.h"

namespace strata::http {
namespace {

using namespace std::chrono_literals;

// How many over-limit connections get a 503 at a time. Further ones are closed silently.
constexpr uint64_t kRejectionsMax = 64;
// The pause after a failed accept, which mostly means that no descriptors are left.
constexpr Duration kAcceptPause = 20ms;
// A server with a connection limit this low is for operators, and has priority for file
// descriptors.
constexpr size_t kOperatorsMax = 256;

// Counts down to zero from any thread; one thread waits.
class Countdown {
 public:
  explicit Countdown(size_t count) : left_(count) {}
  void done() {
    // Notified under the lock, so that the waiter cannot be gone before notify_all returns.
    const MutexLock lock(mutex_);
    --left_;
    changed_.notify_all();
  }
  // False if the deadline passed first.
  [[nodiscard]] bool wait(Deadline deadline) {
    UniqueLock lock(mutex_);
    const auto finished = [this]() REQUIRES(mutex_) { return left_ == 0; };
    if (!deadline.is_never()) return changed_.wait_until(lock, deadline.when(), finished);
    changed_.wait(lock, finished);
    return true;
  }

 private:
  Mutex mutex_;
  std::condition_variable changed_;
  size_t left_ GUARDED_BY(mutex_);
};

// Signals the countdown when the task group is empty. The signal goes through the loop's queue, so
// that the last task's frames are destroyed first.
async::detail::Detached signal_when_empty(async::EventLoop& loop, async::TaskGroup& tasks,
                                          std::shared_ptr<Countdown> countdown) {
  co_await tasks.empty();
  loop.post([countdown] { countdown->done(); });
}

// Some clients try only the first address of "localhost", which is often ::1. So what is served at
// 127.0.0.1 is served there too, where the machine has that address and the port is free.
std::optional<async::Listener> ipv6_loopback_beside(const async::Listener& listener) {
  sockaddr_storage bound{};
  socklen_t length = sizeof bound;
  if (getsockname(listener.fd(), reinterpret_cast<sockaddr*>(&bound), &length) != 0 ||
      bound.ss_family != AF_INET) {
    return std::nullopt;
  }
  const uint32_t address = ntohl(reinterpret_cast<const sockaddr_in&>(bound).sin_addr.s_addr);
  if (address != INADDR_LOOPBACK && address != INADDR_ANY) return std::nullopt;
  Result<async::Listener> made = async::Listener::tcp({"::1", listener.port()});
  if (!made.ok()) return std::nullopt;
  return std::move(*made);
}

}  // namespace

struct Server::Impl {
  Impl(std::vector<async::EventLoop*> loops, async::Listener listening, Handler& handler,
       Observer* observer, ServerLimits limits, const tls::CurrentContext* tls,
       bool allow_plaintext, Site site)
      : common{handler, observer, limits, tls, allow_plaintext, std::move(site)},
        listener(std::move(listening)),
        ipv6_listener(ipv6_loopback_beside(listener)) {
    common.ipv6_loopback_too = ipv6_listener.has_value();
    CHECK(!loops.empty(), "a server needs a loop");
    SystemRandom random;
    const uint64_t seed = random.next_u64();
    for (size_t i = 0; i < loops.size(); ++i) {
      shards.push_back(
          std::make_unique<Shard>(*loops[i], common, RequestIds(seed, i, loops.size())));
      monitors.push_back(std::make_unique<StallMonitor>(*shards.back()));
    }
  }

  [[nodiscard]] async::Task<void> accept_connections(async::Listener& from);
  [[nodiscard]] async::Task<UniqueFd> hold_back(UniqueFd socket);
  [[nodiscard]] bool has_descriptors_for(const UniqueFd& socket) const noexcept {
    const bool operators = common.limits.connections_max <= kOperatorsMax;
    return may_use(socket.get(),
                   operators ? DescriptorUse::kObjectFile : DescriptorUse::kConnection);
  }
  void deal(UniqueFd socket) REQUIRES(first_loop);
  void adopt(Shard& shard, int socket);
  void stop_accepting();
  void stop_shard(size_t number, std::shared_ptr<Countdown> countdown);

  ServerCommon common;
  async::Listener listener;
  std::optional<async::Listener> ipv6_listener;
  std::vector<std::unique_ptr<Shard>> shards;
  std::vector<std::unique_ptr<StallMonitor>> monitors;  // one for each
  // The rest belongs to the first loop.
  ThreadChecker first_loop;
  async::TaskGroup accept_tasks;
  async::TaskGroup turned_away;
  size_t next_shard GUARDED_BY(first_loop) = 0;
  bool scarce GUARDED_BY(first_loop) = false;  // the last connection had to wait for descriptors
  // These belong to the owner's thread.
  bool started = false;
  bool stopped = false;
};

async::Task<void> Server::Impl::accept_connections(async::Listener& from) {
  first_loop.check();
  bool failing = false;
  while (!common.stopping.load(std::memory_order_acquire)) {
    Result<size_t> accepted = co_await from.accept();
    if (accepted.ok()) {
      failing = false;
      UniqueFd socket(static_cast<int>(*accepted));
      if (has_descriptors_for(socket)) {
        scarce = false;
      } else {
        socket = co_await hold_back(std::move(socket));
      }
      deal(std::move(socket));
      continue;
    }
    if (common.stopping.load(std::memory_order_acquire)) break;
    if (!std::exchange(failing, true)) {
      log::error("http.accept_failed", {{"error", accepted.error().to_string()}});
    }
    if (accepted.error().code == Code::kBusy) report_descriptor_shortage();
    co_await async::sleep_until(Deadline::after(kAcceptPause));
  }
}

// Holds this connection until descriptors are available. Later ones wait in the listen backlog.
async::Task<UniqueFd> Server::Impl::hold_back(UniqueFd socket) {
  first_loop.check();
  if (!std::exchange(scarce, true)) {
    log::warning("http.few_descriptors",
                 {{"limit", descriptors_max()},
                  {"note", "new connections wait for others to end; raise ulimit -n for more"}});
  }
  while (!has_descriptors_for(socket)) {
    if (common.stopping.load(std::memory_order_acquire)) break;
    report_descriptor_shortage();
    co_await async::sleep_until(Deadline::after(kAcceptPause));
    socket = dup_to_lowest(std::move(socket));
  }
  co_return std::move(socket);
}

void Server::Impl::deal(UniqueFd socket) {
  if (common.connections.load(std::memory_order_relaxed) >= common.limits.connections_max) {
    if (turned_away.active() < kRejectionsMax) {
      async::spawn(turned_away, reject_connection(*shards.front(), std::move(socket)));
    }
    return;
  }
  common.connections.fetch_add(1, std::memory_order_relaxed);
  Shard& shard = *shards[next_shard];
  next_shard = (next_shard + 1) % shards.size();
  const int fd = socket.release();
  if (&shard == shards.front().get()) {
    adopt(shard, fd);
  } else {
    shard.loop.post([this, &shard, fd] { adopt(shard, fd); });
  }
}

void Server::Impl::adopt(Shard& shard, int fd) {
  UniqueFd socket(fd);
  if (!async::spawn(shard.tasks, serve_connection(shard, std::move(socket)))) {
    common.connections.fetch_sub(1, std::memory_order_relaxed);
  }
}

void Server::Impl::stop_shard(size_t number, std::shared_ptr<Countdown> countdown) {
  Shard& shard = *shards[number];
  shard.thread.check();
  monitors[number]->stop();
  shard.stopping = true;
  shard.tasks.close();
  for (const auto& paused : shard.pauses) paused.first->wake();
  // break_off() takes effect asynchronously, so the set does not change during this loop.
  for (Connection* connection : shard.connections) {
    if (connection->idle()) connection->break_off();
  }
  signal_when_empty(shard.loop, shard.tasks, std::move(countdown));
}

Server::Server(std::vector<async::EventLoop*> loops, async::Listener listener, Handler& handler,
               Observer* observer, ServerLimits limits, const tls::CurrentContext* tls,
               bool allow_plaintext, Site site)
    : impl_(std::make_unique<Impl>(std::move(loops), std::move(listener), handler, observer, limits,
                                   tls, allow_plaintext, std::move(site))) {}

Server::~Server() {
  CHECK(!impl_->started || impl_->stopped, "a started server is stopped before it dies");
}

uint16_t Server::port() const noexcept {
  return impl_->listener.port();
}

void Server::start() {
  CHECK(!impl_->started);
  impl_->started = true;
  Impl* const impl = impl_.get();
  impl->shards.front()->loop.post([impl] {
    async::spawn(impl->accept_tasks, impl->accept_connections(impl->listener));
    if (!impl->ipv6_listener) return;
    async::spawn(impl->accept_tasks, impl->accept_connections(*impl->ipv6_listener));
  });
  for (size_t i = 0; i < impl->shards.size(); ++i) {
    impl->shards[i]->loop.post([impl, i] { impl->monitors[i]->start(); });
  }
}

void Server::stop(Deadline deadline) {
  Impl& impl = *impl_;
  if (!impl.started || impl.stopped) return;
  impl.stopped = true;
  // First no new connections: after this no more are posted to any loop.
  impl.common.stopping.store(true, std::memory_order_release);
  impl.listener.shutdown();
  if (impl.ipv6_listener) impl.ipv6_listener->shutdown();
  async::EventLoop& first = impl.shards.front()->loop;
  auto accepting = std::make_shared<Countdown>(2);
  first.post([&impl, &first, accepting] {
    impl.accept_tasks.close();
    impl.turned_away.close();
    signal_when_empty(first, impl.accept_tasks, accepting);
    signal_when_empty(first, impl.turned_away, accepting);
  });
  const bool accepting_ended = accepting->wait(Deadline::never());
  CHECK(accepting_ended);
  auto serving = std::make_shared<Countdown>(impl.shards.size());
  for (size_t i = 0; i < impl.shards.size(); ++i) {
    impl.shards[i]->loop.post([&impl, i, serving] { impl.stop_shard(i, serving); });
  }
  if (serving->wait(deadline)) return;
  for (const std::unique_ptr<Shard>& owned : impl.shards) {
    Shard* const shard = owned.get();
    shard->loop.post([shard] {
      shard->thread.check();
      for (Connection* connection : shard->connections) connection->break_off();
    });
  }
  const bool serving_ended = serving->wait(Deadline::never());
  CHECK(serving_ended);
}

}  // namespace strata::http
