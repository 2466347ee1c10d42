// Runs the delivery queues, recounts pending events and keeps delivery statistics.
#include "objstore/services/events/dispatcher.h"

#include <algorithm>
#include <future>

#include "common/base/log.h"
#include "objstore/object/records/event_record.h"

namespace strata::events {
namespace {

// If the outbox may not know of all rows, they are recounted periodically. The pause grows with the
// duration of a count, which keeps counting a small share of the time.
constexpr Duration kCountPauseMin = std::chrono::seconds(2);
constexpr int kCountPauseFactor = 20;

async::detail::Detached run_then_signal(async::Task<void> task, std::promise<void> ended) {
  {
    async::Task<void> mine = std::move(task);
    co_await std::move(mine);
  }
  ended.set_value();
}

async::Task<Status> check_running(bool stopped) {
  if (stopped) co_return Error(Code::kClosed, "the server stops");
  co_return Status();
}

// Rows that were read before the target was found missing are older than any later target of its
// name, whatever the clocks of peers say.
async::Task<Status> select_orphans(Target& target, Orphans which, std::vector<store::Row>& page) {
  CO_TRY_ASSIGN(const bool missing, co_await target.is_missing());
  if (!missing) page.clear();
  if (which == Orphans::kAll) co_return Status();
  std::erase_if(page, [](const store::Row& row) {
    const Result<object::EventRecord> record = object::decode_event(row.key, row.value);
    return !record.ok() || !record->notice.subscription.extras.contains(kExtraChecked);
  });
  co_return Status();
}

}  // namespace

Dispatcher::Dispatcher(Hub& hub, GroupOf group_of, const faults::Faults* faults,
                       std::unique_ptr<async::LoopThread> thread)
    : hub_(hub),
      rows_(hub.outbox, std::move(group_of)),
      faults_(faults),
      thread_(std::move(thread)) {}

Result<std::unique_ptr<Dispatcher>> Dispatcher::open(Hub& hub, GroupOf group_of,
                                                     const faults::Faults* faults) {
  TRY_ASSIGN(std::unique_ptr<async::LoopThread> thread, async::LoopThread::start("events"));
  std::unique_ptr<Dispatcher> made(
      new Dispatcher(hub, std::move(group_of), faults, std::move(thread)));
  Dispatcher* const self = made.get();
  hub.dispatcher = self;
  // Count now, so that the backlog limit applies from the first request.
  self->run_and_wait([self] { return self->count(); });
  return made;
}

void Dispatcher::begin() {
  thread_->loop().post([this] {
    on_loop_.check();
    async::spawn(tasks_, keep_counting());
  });
  begun_ = true;
  listen_to_outbox();
}

void Dispatcher::listen_to_outbox() {
  async::EventLoop& loop = thread_->loop();
  hub_.outbox.set_wake(
      [this, &loop](const std::string& target) { loop.post([this, target] { wake(target); }); });
}

Result<std::unique_ptr<Dispatcher>> Dispatcher::start(Hub& hub, GroupOf group_of,
                                                      const faults::Faults* faults) {
  TRY_ASSIGN(std::unique_ptr<Dispatcher> made, open(hub, std::move(group_of), faults));
  made->begin();
  return made;
}

Dispatcher::~Dispatcher() {
  stop();
}

void Dispatcher::stop() {
  hub_.outbox.set_wake(nullptr);
  run_and_wait([this] { return end_all(); });
}

void Dispatcher::run_and_wait(const std::function<async::Task<void>()>& make_task) {
  std::promise<void> ended;
  const std::future<void> end = ended.get_future();
  thread_->loop().post([&] { run_then_signal(make_task(), std::move(ended)); });
  end.wait();
}

async::Task<void> Dispatcher::end_all() {
  on_loop_.check();
  stopped_ = true;
  tasks_.close();
  count_notifier_.notify();
  for (auto& queue : queues_) queue.second.stop();
  co_await tasks_.empty();
}

void Dispatcher::wake(const std::string& target) {
  on_loop_.check();
  const auto queue = queues_.find(target);
  if (queue == queues_.end()) {
    async::spawn(tasks_, run_queue(target));
  } else {
    queue->second.wake();
  }
}

async::Task<void> Dispatcher::run_queue(std::string target) {
  const DeliveryQueue::Deps deps{hub_, rows_, *this, faults_};
  DeliveryQueue& queue = queues_.try_emplace(target, deps, target).first->second;
  co_await queue.run();
  queues_.erase(target);
  if (!stopped_) tried(target, Status());
  queue_ended_.notify();
}

async::Task<void> Dispatcher::count() {
  on_loop_.check();
  const Status done = co_await rows_.count(stopped_);
  if (!done.ok() && !stopped_ && !count_failed_) {
    log::warning("events.count", {{"error", done.error().to_string()}});
  }
  count_failed_ = !done.ok();
}

async::Task<void> Dispatcher::keep_counting() {
  on_loop_.check();
  Duration pause = kCountPauseMin;
  while (!stopped_) {
    co_await count_notifier_.wait_until(Deadline::after(pause));
    const bool shared = hub_.outbox.store().coordinator() != nullptr;
    if (stopped_ || !(shared || count_failed_ || hub_.outbox.needs_recount())) continue;
    const SteadyTime begun = std::chrono::steady_clock::now();
    co_await count();
    const Duration took =
        std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - begun);
    pause = count_failed_ ? kCountPauseMin : std::max(kCountPauseMin, kCountPauseFactor * took);
  }
}

async::Task<void> Dispatcher::drop_rows(const Selection& chosen, Result<uint64_t>& dropped) {
  on_loop_.check();
  if (stopped_) co_return;
  tasks_.enter();
  const PendingEvents::Filter filter = [this, &id = chosen.id](std::vector<store::Row>& page) {
    on_loop_.check();
    if (!id.empty())
      std::erase_if(page, [&id](const auto& row) { return parked_id(row.key) != id; });
    return check_running(stopped_);
  };
  const bool all = chosen.prefix.empty();
  if (all) {
    dropped = co_await rows_.remove_all(chosen.target, filter);
  } else {
    dropped = co_await rows_.remove_parked(chosen.target, chosen.prefix, filter);
  }
  restart(chosen.target, all);
  // What waited behind a single event goes on.
  const auto queue = queues_.find(chosen.target);
  if (queue != queues_.end() && !chosen.id.empty()) queue->second.retry_parked(chosen.prefix);
  tasks_.leave();
}

void Dispatcher::restart(const std::string& target, bool interrupts) {
  on_loop_.check();
  const auto queue = queues_.find(target);
  if (queue == queues_.end()) return;
  if (interrupts) {
    queue->second.interrupt();
  } else {
    queue->second.restart();
  }
}

async::Task<Status> Dispatcher::drop_orphans(std::string target, Orphans which) {
  CO_TRY_ASSIGN(const std::shared_ptr<Target> found, hub_.targets.find(target));
  PendingEvents::Filter orphans = [&](auto& page) { return select_orphans(*found, which, page); };
  const Result<uint64_t> dropped = co_await rows_.remove_all(target, std::move(orphans));
  thread_->loop().post([this, target] { restart(target, /*interrupts=*/false); });
  if (!dropped.ok()) co_return dropped.error();
  count_dropped(target, *dropped);
  co_return Status();
}

Result<uint64_t> Dispatcher::drop(const std::string& target) {
  if (target.empty() || target.size() > object::kTargetNameBytesMax ||
      target.find('\0') != std::string::npos) {
    return Error(Code::kInvalidArgument, "that is not the name of a target");
  }
  return drop_selected({.target = target});
}

Result<uint64_t> Dispatcher::drop_selected(const Selection& chosen) {
  Result<uint64_t> dropped = Error(Code::kClosed, "the server stops");
  run_and_wait([&] { return drop_rows(chosen, dropped); });
  if (dropped.ok()) count_dropped(chosen.target, *dropped);
  return dropped;
}

void Dispatcher::count_dropped(const std::string& target, uint64_t events) {
  if (events == 0) return;
  log::warning("events.dropped", {{"target", target}, {"events", events}});
  const MutexLock lock(mutex_);
  sums_.dropped += events;
}

async::Task<void> Dispatcher::restart_queues() {
  on_loop_.check();
  for (auto& queue : queues_) {
    queue.second.restart();
    queue.second.retry_parked(object::rows::parked_prefix(queue.first));
  }
  co_return;
}

void Dispatcher::retry() {
  run_and_wait([this] { return restart_queues(); });
}

async::Task<void> Dispatcher::end_queues() {
  on_loop_.check();
  while (!queues_.empty()) {
    for (auto& queue : queues_) queue.second.stop();
    co_await queue_ended_.wait_until(Deadline::never());
  }
}

Status Dispatcher::pause_for(const std::function<Status()>& task) {
  hub_.outbox.set_wake(nullptr);
  run_and_wait([this] { return end_queues(); });
  Status done = task();
  if (begun_) listen_to_outbox();
  return done;
}

Status Dispatcher::reset(const std::function<Status()>& wipe) {
  return pause_for([&]() -> Status {
    TRY(wipe());
    hub_.outbox.forget();
    const MutexLock lock(mutex_);
    failing_.clear();
    return {};
  });
}

void Dispatcher::recount() {
  run_and_wait([this] { return count(); });
}

bool Dispatcher::is_delivering() {
  return std::ranges::any_of(state().targets, [](const TargetState& target) {
    return target.waiting > target.parked && target.failures == 0;
  });
}

void Dispatcher::delivered(size_t events) {
  const MutexLock lock(mutex_);
  sums_.delivered += events;
}

void Dispatcher::tried(const std::string& target, const Status& outcome) {
  const MutexLock lock(mutex_);
  const bool was_failing = failing_.contains(target);
  if (outcome.ok()) {
    if (!was_failing) return;
    failing_[target].failures = 0;
    // A target that refuses some events and accepts others is logged once.
    if (hub_.outbox.backlog(target).parked != 0) return;
    failing_.erase(target);
    log::info("events.target_back", {{"target", target}});
    return;
  }
  ++sums_.failures;
  TargetState& state = failing_[target];
  state.error = outcome.error().message;
  ++state.failures;
  if (was_failing) return;
  log::warning("events.target_fails", {{"target", target}, {"error", state.error}});
}

DispatcherState Dispatcher::state() const {
  const std::map<std::string, object::Outbox::Backlog> backlogs = hub_.outbox.backlogs();
  const MutexLock lock(mutex_);
  DispatcherState out = sums_;
  out.limit = hub_.outbox.limit();
  out.refused = hub_.outbox.refused();
  for (const auto& [target, backlog] : backlogs) {
    if (backlog.waiting + backlog.parked == 0) continue;
    const auto failing = failing_.find(target);
    TargetState state = failing == failing_.end() ? TargetState() : failing->second;
    state.target = target;
    state.waiting = backlog.waiting + backlog.parked;
    state.parked = backlog.parked;
    state.full = backlog.waiting + backlog.parked_most >= out.limit;
    state.refused = backlog.refused;
    out.waiting += state.waiting;
    out.parked += state.parked;
    out.targets.push_back(std::move(state));
  }
  return out;
}

}  // namespace strata::events
