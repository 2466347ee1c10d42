// CephCoordinator: the watch, leases, incoming calls, and rejoining after being fenced.
#include "objstore/cluster/gateways.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "common/base/log.h"
#include "common/base/mutex.h"
#include "common/base/thread.h"
#include "objstore/cluster/operations.h"

namespace strata::cluster {
namespace {

// A process that lives but is not done yet says so before it counts as silent.
constexpr Duration kAnswerMax = std::chrono::seconds(4);
static_assert(kAnswerMax < ceph::Silences::kQuestionMax);
// How long a confirmation of the watch counts. A call that came just before it may still be lost
// with its response.
constexpr Duration kConfirmedFor = std::chrono::seconds(10);
static_assert(kAnswerMax + kConfirmedFor < ceph::kSilenceMax);
// Ceph replaces a drive that is down in some 25 seconds.
constexpr Duration kAdmitMax = std::chrono::seconds(30);
constexpr Duration kAdmitLook = std::chrono::milliseconds(20);
constexpr timeval kLeaseTime{30, 0};
constexpr Duration kLeaseSure = std::chrono::seconds(20);
constexpr std::chrono::seconds kKeepEvery{1};
constexpr Duration kRenewEvery = std::chrono::seconds(5);
constexpr const char* kLockName = "strata";
constexpr int kMakesMax = 4;  // of the object of one lease
// Not "may renew": a lease that has run out may have been another one's meanwhile.
constexpr uint8_t kMustRenew = 2;

}  // namespace

struct Line::Watch {
  Line& line;
  std::shared_ptr<ceph::PoolConnection> connection;
  uint64_t cookie = 0;
};

struct Line::Held {
  std::shared_ptr<ceph::PoolConnection> connection;  // the lock is the client's
  std::string object;
  std::string cookie;
  std::atomic<int64_t> renewed{0};  // steady time
  std::atomic<bool> lost{false};
  Mutex changing;
  bool given_back GUARDED_BY(changing) = false;

  void now_renewed() { renewed = std::chrono::steady_clock::now().time_since_epoch().count(); }
  int lock(uint8_t flags) {
    const MutexLock one_at_a_time(changing);
    // A renewal that comes late would take it again.
    if (given_back) return -EBUSY;
    timeval time = kLeaseTime;
    return connection->api.lock_exclusive(connection->handle, object.c_str(), kLockName,
                                          cookie.c_str(), "", &time, flags);
  }
  // Removes the lease's object if the lock is still this one's: an unlock would leave an object
  // behind for every name.
  void give_back() {
    const MutexLock one_at_a_time(changing);
    given_back = true;
    const auto counted = [](std::string_view text) {
      std::array<std::byte, sizeof(uint32_t)> length;
      store_little<uint32_t>(length.data(), static_cast<uint32_t>(text.size()));
      return std::string(as_text(length)).append(text);
    };
    // Ceph's cls_lock_assert_op in version 1: the name, 1 for exclusive, the cookie, no tag.
    const std::string mine =
        "\1\1" + counted(counted(kLockName) + '\1' + counted(cookie) + counted(""));
    const ceph::RadosFunctions& api = connection->api;
    const rados_write_op_t op = api.create_write_op();
    api.write_op_exec(op, "lock", "assert_locked", mine.data(), mine.size(), nullptr);
    api.write_op_remove(op);
    api.write_op_operate(op, connection->handle, object.c_str(), nullptr,
                         LIBRADOS_OPERATION_FULL_TRY);
    api.release_write_op(op);
  }
};

class Line::HeldLease final : public replica::Lease {
 public:
  HeldLease(Line& line, std::shared_ptr<Held> held) : line_(line), held_(std::move(held)) {}
  ~HeldLease() override { line_.release(held_); }
  [[nodiscard]] bool held() const override {
    const auto renewed = SteadyTime(SteadyTime::duration(held_->renewed.load()));
    return !held_->lost && std::chrono::steady_clock::now() - renewed < kLeaseSure;
  }

 private:
  Line& line_;
  std::shared_ptr<Held> held_;
};

// An incoming call. It is acknowledged once, at the latest when its handler times out.
class Line::Notified final : public async::Timer {
 public:
  Notified(const Watch& watch, uint64_t notify)
      : connection_(watch.connection), notify_(notify), cookie_(watch.cookie) {}
  ~Notified() {
    if (waits_) async::EventLoop::current().clear_timer(*this);
  }
  Notified(const Notified&) = delete;
  Notified& operator=(const Notified&) = delete;
  void wait() {
    waits_ = true;
    async::EventLoop::current().set_timer(*this, Deadline::after(kAnswerMax));
  }
  void expired() noexcept override { acknowledge(kNotYet); }
  void acknowledge(std::string_view text) {
    if (std::exchange(done_, true)) return;
    connection_->api.notify_ack(connection_->handle, kObject.c_str(), notify_, cookie_, text.data(),
                                static_cast<int>(text.size()));
  }

 private:
  const std::shared_ptr<ceph::PoolConnection> connection_;
  const uint64_t notify_;
  const uint64_t cookie_;
  bool waits_ = false;
  bool done_ = false;
};

std::string render_registration(const Registration& registration) {
  return fmt::format("{} {} {}{}{}", registration.first_blob, registration.last_blob,
                     registration.address, registration.life_sign.empty() ? "" : " ",
                     registration.life_sign);
}

std::string registration_name(uint64_t gateway) {
  return fmt::format("{:016x}", gateway);
}

Line::Line(Ground ground) : ground_(std::move(ground)), pool_(ground_.pool) {}

Line::~Line() {
  leave();
}

Status Line::join() {
  TRY(watch(pool_.now()));
  number_ = pool_.cluster().number();
  TRY(ground_.register_here());
  note_listening();
  const Status cleared = run_on(ground_.loop, cut_off_ended());
  if (!cleared.ok()) log::warning("cluster.cut_off", {{"error", cleared.error().to_string()}});
  TRY_ASSIGN(keeper_, start_thread("gateways", [this] { keep(); }));
  return {};
}

void Line::leave() {
  {
    const MutexLock lock(mutex_);
    if (std::exchange(leaving_, true)) return;
    changed_.notify_all();
  }
  if (keeper_.joinable()) keeper_.join();
  std::unique_ptr<Watch> last;
  {
    const MutexLock lock(mutex_);
    last = std::move(watch_);
  }
  unwatch(std::move(last));
}

Status Line::watch(std::shared_ptr<ceph::PoolConnection> connection) {
  // The object must exist before it is watched. Creating it also times out on an unresponsive
  // cluster, where a watch would hang.
  TRY(run_on(ground_.loop, make_object(connection, kObject)));
  auto next = std::make_unique<Watch>(Watch{*this, std::move(connection)});
  const ceph::PoolConnection& over = *next->connection;
  const int answer = over.api.watch3(over.handle, kObject.c_str(), &next->cookie, &Line::notified,
                                     &Line::lost, ceph::kWatchSeconds, next.get());
  if (answer < 0) return cluster_error(answer, "listening to the other gateways");
  const MutexLock lock(mutex_);
  watch_ = std::move(next);
  watch_lost_ = false;
  return {};
}

void Line::unwatch(std::unique_ptr<Watch> watch) {
  if (!watch) return;
  if (!watch->connection->answers) {
    // Unwatching would block for long, so leak the watch.
    [[maybe_unused]] const Watch* const stays = watch.release();
    return;
  }
  const ceph::PoolConnection& over = *watch->connection;
  over.api.unwatch2(over.handle, watch->cookie);
  // Callbacks in progress still use the watch.
  over.api.watch_flush(over.cluster->handle());
}

void Line::lost(void* watch, uint64_t, int error) {
  const Watch& lost = *static_cast<Watch*>(watch);
  if (error == kAnswerCutOff) lost.connection->fenced = true;
  const MutexLock lock(lost.line.mutex_);
  lost.line.watch_lost_ = true;
  lost.line.listening_ = false;
  lost.line.hears_until_ = SteadyTime();
}

void Line::note_listening() {
  const MutexLock lock(mutex_);
  listening_ = !watch_lost_;
}

bool Line::hears() {
  const SteadyTime now = std::chrono::steady_clock::now();
  if (now < hears_until_.load()) return true;
  const MutexLock lock(mutex_);
  if (!listening_ || !watch_) return false;
  const ceph::PoolConnection& over = *watch_->connection;
  const int age_ms = over.api.watch_check(over.handle, watch_->cookie);
  if (age_ms < 0 || over.fenced) return false;
  hears_until_ = now - std::chrono::milliseconds(age_ms) + kConfirmedFor;
  return now < hears_until_.load();
}

async::Task<Status> Line::admit() {
  if (hears()) co_return Status();
  const Deadline end = Deadline::after(kAdmitMax);
  while (!end.passed(std::chrono::steady_clock::now())) {
    co_await async::sleep_until(Deadline::after(kAdmitLook));
    if (hears()) co_return Status();
  }
  co_return cluster_error(-ETIMEDOUT, {});
}

void Line::keep() {
  SteadyTime renewed{};
  while (true) {
    std::vector<std::shared_ptr<Held>> leases;
    bool lost = false;
    {
      UniqueLock lock(mutex_);
      changed_.wait_for(lock, kKeepEvery, [this]() REQUIRES(mutex_) { return leaving_; });
      if (leaving_) return;
      leases = leases_;
      lost = watch_lost_;
    }
    if (pool_.now()->fenced || away_) {
      const Status back = come_back();
      if (!back.ok()) log::warning("cluster.return", {{"error", back.error().to_string()}});
      continue;
    }
    if (lost) watch_again();
    if (!tells_news_ && owes_news_.exchange(false)) {
      tells_news_ = true;
      ground_.background.enter();
      ground_.loop.post([this] { tell_news(); });
    }
    const SteadyTime now = std::chrono::steady_clock::now();
    if (now - renewed < kRenewEvery) continue;
    renewed = now;
    for (const std::shared_ptr<Held>& held : leases) renew(*held);
    pool_.end_unused();
  }
}

void Line::watch_again() {
  {
    std::unique_ptr<Watch> before;
    {
      const MutexLock lock(mutex_);
      before = std::move(watch_);
    }
    unwatch(std::move(before));
  }
  const Status watching = watch(pool_.now());
  log::warning("cluster.watch",
               {{"what", "the watch on the other gateways was lost"},
                {"now", watching.ok() ? "it is back" : watching.error().to_string()}});
  // A call that completed meanwhile would have fenced this server, so its caches are valid. The
  // resync covers a call that was still in flight.
  if (!watching.ok()) return;
  watch_returned_ = std::chrono::steady_clock::now();
  hear_everything();
  note_listening();
  // A commit that got no response may have been applied.
  owes_news_ = true;
}

Status Line::come_back() {
  if (!away_.exchange(true)) {
    log::warning("cluster.cut_off",
                 {{"what", "the others have cut this server off, because it did not answer"},
                  {"now", "it forgets what it knew, and connects again"}});
  }
  {
    const MutexLock lock(mutex_);
    for (const std::shared_ptr<Held>& held : leases_) held->lost = true;
    listening_ = false;
    hears_until_ = SteadyTime();
  }
  // Drain the operations that rely on stale state; Ceph rejects their requests.
  hear_everything();
  TRY_ASSIGN(const std::unique_ptr<ceph::Pool> fresh, ground_.connect());
  std::unique_ptr<Watch> before;
  {
    const MutexLock lock(mutex_);
    if (leaving_) return {};
    before = std::move(watch_);
  }
  unwatch(std::move(before));
  // Watch before caching anything.
  TRY(watch(fresh->now()));
  number_ = fresh->cluster().number();
  pool_.renew(*fresh);
  TRY(ground_.register_here());
  hear_everything();
  away_ = pool_.now()->fenced.load();
  if (away_) return {};
  watch_returned_ = std::chrono::steady_clock::now();
  note_listening();
  log::info("cluster.return", {{"what", "this server is back among the others"}});
  return {};
}

void Line::begin_to_hear_everything() {
  for (auto& [name, topic] : topics_) {
    if (!topic.answer) continue;
    ++topic.running;
    ground_.background.enter();
    ground_.loop.post([this, answer = topic.answer, topic_name = name] {
      answer_it(answer, topic_name, std::string(), nullptr);
    });
  }
}

void Line::hear_everything() {
  UniqueLock lock(mutex_);
  begin_to_hear_everything();
  changed_.wait(lock, [this]() REQUIRES(mutex_) {
    return leaving_ || std::ranges::all_of(
                           topics_, [](const auto& topic) { return topic.second.running == 0; });
  });
}

void Line::renew(Held& held) {
  const int answer = held.lock(kMustRenew);
  if (answer >= 0) {
    held.now_renewed();
  } else if (answer == -EBUSY || answer == -ENOENT || answer == kAnswerCutOff) {
    held.lost = true;
  }
}

async::Task<Result<std::unique_ptr<replica::Lease>>> Line::lease(std::string name) {
  const auto held = std::make_shared<Held>();
  held->connection = pool_.now();
  held->object = "lease." + name;
  {
    const MutexLock lock(mutex_);
    held->cookie = fmt::format("{:x}.{}", number_.load(), ++last_cookie_);
  }
  const auto lock_it = [held] { return held->lock(0); };
  held->now_renewed();
  int answer = co_await ground_.blocking.run(lock_it);
  // A lock makes no object in a full pool. Another holder may remove the one that is made here.
  for (int made = 0; answer == -ENOSPC || answer == -EDQUOT; ++made) {
    if (made == kMakesMax) co_return Error(Code::kBusy, "others keep taking the lease " + name);
    CO_TRY(co_await make_object(held->connection, held->object));
    answer = co_await ground_.blocking.run(lock_it);
  }
  if (answer == -EBUSY) co_return Error(Code::kBusy, "another gateway has the lease " + name);
  if (answer == -ETIMEDOUT) {
    // Not kBusy, after which the caller would go on waiting.
    co_return Error(Code::kClosed, "the Ceph cluster does not answer: see `ceph status`");
  }
  if (answer < 0) co_return cluster_error(answer, "taking a lease");
  {
    const MutexLock lock(mutex_);
    leases_.push_back(held);
  }
  co_return std::unique_ptr<replica::Lease>(std::make_unique<HeldLease>(*this, held));
}

void Line::release(const std::shared_ptr<Held>& held) {
  {
    const MutexLock lock(mutex_);
    std::erase(leases_, held);
  }
  ground_.background.insist([held] { held->give_back(); });
}

void Line::answer(std::string topic, Answer answer) {
  UniqueLock lock(mutex_);
  if (answer) {
    topics_[std::move(topic)].answer = std::move(answer);
    return;
  }
  const auto found = topics_.find(topic);
  if (found == topics_.end()) return;
  found->second.answer = nullptr;
  changed_.wait(lock, [&]() REQUIRES(mutex_) { return found->second.running == 0; });
}

void Line::reply(std::string topic, Reply reply) {
  const MutexLock lock(mutex_);
  replies_[std::move(topic)] = std::move(reply);
}

void Line::notified(void* watch, uint64_t notify, uint64_t, uint64_t from, void* data,
                    size_t bytes) {
  const Watch& heard = *static_cast<Watch*>(watch);
  heard.line.take(heard, notify, from, std::string(static_cast<const char*>(data), bytes));
}

void Line::take(const Watch& watch, uint64_t notify, uint64_t from, std::string message) {
  const size_t end = std::min(message.find('\0'), message.size());
  std::string topic = message.substr(0, end);
  std::string text = message.substr(std::min(end + 1, message.size()));
  auto notified = std::make_unique<Notified>(watch, notify);
  Reply reply;
  Answer answer;
  {
    const MutexLock lock(mutex_);
    if (topic == kEverything) begin_to_hear_everything();
    const auto prompt = replies_.find(topic);
    if (prompt != replies_.end()) reply = prompt->second;
    const auto slow = topics_.find(topic);
    // The sender skips its own handler: it does that work itself.
    if (slow != topics_.end() && slow->second.answer && from != number_) {
      answer = slow->second.answer;
      ++slow->second.running;
    }
  }
  if (!answer) {
    notified->acknowledge(reply ? reply(text) : std::string());
    return;
  }
  ground_.background.enter();
  // A posted function must be copyable.
  ground_.loop.post([this, answer = std::move(answer), topic = std::move(topic),
                     text = std::move(text), raw = notified.release()] {
    answer_it(answer, topic, text, std::unique_ptr<Notified>(raw));
  });
}

async::detail::Detached Line::answer_it(Answer answer, std::string topic, std::string text,
                                        std::unique_ptr<Notified> notified) {
  if (notified) notified->wait();
  {
    async::Task<void> task = answer(std::move(text));
    co_await std::move(task);
  }
  if (notified) notified->acknowledge({});
  notified.reset();
  {
    const MutexLock lock(mutex_);
    --topics_[topic].running;
    changed_.notify_all();
  }
  ground_.background.leave();
}

}  // namespace strata::cluster
