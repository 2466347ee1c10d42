// The workers' threads, the operator's commands and the saving of settings.
#include "common/runtime/worker/scheduler.h"

#include <fmt/format.h>

#include "common/base/check.h"
#include "common/base/log.h"
#include "common/base/thread.h"

namespace strata::worker {

struct Scheduler::Slot {
  Slot(Worker& who, uint64_t its_default_rate, const Settings& settings)
      : worker(who),
        default_rate(its_default_rate),
        rate_is_default(!settings.rate),
        schedule(settings.rate.value_or(its_default_rate), settings.paused) {}
  Worker& worker;
  const uint64_t default_rate;
  bool rate_is_default GUARDED_BY(&Scheduler::mutex_);
  Schedule schedule GUARDED_BY(&Scheduler::mutex_);
  bool stepping GUARDED_BY(&Scheduler::mutex_) = false;
  bool ended GUARDED_BY(&Scheduler::mutex_) = false;
  std::thread thread;  // by the thread that starts and stops
};

Scheduler::Scheduler(io::FileSystem& files, std::string path, const io::Clock& clock)
    : files_(files), path_(std::move(path)), clock_(clock) {
  load();
}

Scheduler::~Scheduler() {
  (void)stop(Deadline::never());
}

void Scheduler::load() {
  const Result<ByteVector> bytes = io::read_file(files_, path_, kSettingsBytesMax);
  if (!bytes.ok() && bytes.error().code == Code::kNotFound) return;
  Result<SettingsByName> settings = bytes.ok() ? parse_settings(as_text(*bytes)) : bytes.error();
  if (settings.ok()) {
    const MutexLock settings_lock(settings_mutex_);
    settings_ = std::move(*settings);
    return;
  }
  log::warning("workers.settings", {{"path", path_},
                                    {"error", settings.error().to_string()},
                                    {"note", "all workers have their defaults"}});
}

void Scheduler::add(Worker& worker, uint64_t default_rate) {
  CHECK(!started_ && slots_.size() < kWorkersMax, "workers are added before the start");
  CHECK(is_worker_name(worker.name()) && !find(worker.name()).ok(), "a worker's name is its own");
  const MutexLock settings_lock(settings_mutex_);
  const auto found = settings_.find(worker.name());
  const Settings settings = found == settings_.end() ? Settings{} : found->second;
  slots_.push_back(std::make_unique<Slot>(worker, default_rate, settings));
}

Status Scheduler::start() {
  CHECK(!started_, "a crew starts once");
  started_ = true;
  for (const std::unique_ptr<Slot>& slot : slots_) {
    const auto run = [this, target = slot.get()] {
      name_this_thread(target->worker.name());
      work(*target);
    };
    TRY_ASSIGN(slot->thread, start_thread(fmt::format("the worker {}", slot->worker.name()), run));
  }
  return {};
}

void Scheduler::work(Slot& slot) {
  UniqueLock lock(mutex_);
  while (!stopping_) {
    const std::optional<SteadyTime> due = slot.schedule.due();
    const SteadyTime now = clock_.steady_now();
    if (!due || held_) {
      changed_.wait(lock);
      continue;
    }
    if (*due > now) {
      changed_.wait_for(lock, *due - now);
      continue;
    }
    slot.schedule.step_begins();
    slot.stepping = true;
    lock.unlock();
    const Result<Step> step = slot.worker.step();
    if (!step.ok()) {
      log::warning("worker.failed",
                   {{"worker", slot.worker.name()}, {"error", step.error().to_string()}});
    }
    lock.lock();
    slot.schedule.step_ended(step, clock_.steady_now());
    slot.stepping = false;
    if (held_) changed_.notify_all();
  }
  slot.ended = true;
  changed_.notify_all();
}

Status Scheduler::stop(Deadline deadline) {
  const Slot* late = nullptr;
  {
    UniqueLock lock(mutex_);
    stopping_ = true;
    changed_.notify_all();
    for (const std::unique_ptr<Slot>& slot : slots_) {
      if (!slot->thread.joinable()) continue;
      const auto ended = [&]() REQUIRES(mutex_) { return slot->ended; };
      if (deadline.is_never()) {
        changed_.wait(lock, ended);
      } else if (!changed_.wait_until(lock, deadline.when(), ended)) {
        if (late == nullptr) late = slot.get();  // later workers had no time left to stop
      }
    }
  }
  if (late != nullptr) {
    return Error(Code::kTimeout, fmt::format("the worker {} is still at its step; it ends after it",
                                             late->worker.name()));
  }
  for (const std::unique_ptr<Slot>& slot : slots_) {
    if (slot->thread.joinable()) slot->thread.join();
  }
  return {};
}

Result<Scheduler::Slot*> Scheduler::find(std::string_view name) const {
  std::string names;
  for (const std::unique_ptr<Slot>& slot : slots_) {
    if (slot->worker.name() == name) return slot.get();
    names += (names.empty() ? "" : ", ") + std::string(slot->worker.name());
  }
  return Error(Code::kNotFound, fmt::format("there is no worker '{}'; there are: {}", name, names));
}

WorkerStatus Scheduler::status_of(const Slot& slot) const {
  WorkerStatus status;
  status.name = slot.worker.name();
  status.purpose = slot.worker.purpose();
  status.state = slot.schedule.state();
  status.rate = slot.schedule.rate();
  status.rate_is_default = slot.rate_is_default;
  status.progress = slot.worker.progress();
  status.bytes = slot.schedule.bytes();
  status.failures = slot.schedule.failures();
  status.reason = slot.schedule.reason();
  if (const std::optional<SteadyTime> due = slot.schedule.due()) {
    const Duration left = std::max(*due - clock_.steady_now(), Duration::zero());
    status.next = std::chrono::duration_cast<std::chrono::milliseconds>(left);
  }
  return status;
}

std::vector<WorkerStatus> Scheduler::list() const {
  const MutexLock lock(mutex_);
  std::vector<WorkerStatus> all;
  all.reserve(slots_.size());
  for (const std::unique_ptr<Slot>& slot : slots_) all.push_back(status_of(*slot));
  return all;
}

Result<WorkerStatus> Scheduler::show(std::string_view name) const {
  TRY_ASSIGN(const Slot* const slot, find(name));
  const MutexLock lock(mutex_);
  return status_of(*slot);
}

Status Scheduler::begin(std::string_view name) {
  TRY_ASSIGN(Slot* const slot, find(name));
  const MutexLock lock(mutex_);
  if (slot->schedule.paused()) {
    return Error(Code::kConflict,
                 fmt::format("the worker {} is paused; resume it first: strata worker resume {}",
                             name, name));
  }
  slot->worker.begin();
  slot->schedule.wake(clock_.steady_now());
  changed_.notify_all();
  return {};
}

// A setting is saved before it takes effect; an unsaved one would be lost at the next start.
Status Scheduler::change(std::string_view name, const std::function<void(Settings&)>& edit) {
  TRY_ASSIGN(Slot* const slot, find(name));
  const MutexLock settings_lock(settings_mutex_);
  SettingsByName all = settings_;
  Settings& settings = all[std::string(name)];
  edit(settings);
  TRY(io::write_file_atomic(files_, path_, as_bytes(render_settings(all))));
  settings_ = all;
  const MutexLock lock(mutex_);
  slot->schedule.set_paused(settings.paused);
  slot->rate_is_default = !settings.rate;
  const uint64_t rate = settings.rate.value_or(slot->default_rate);
  if (rate != slot->schedule.rate()) slot->schedule.set_rate(rate, clock_.steady_now());
  changed_.notify_all();
  return {};
}

Status Scheduler::pause(std::string_view name) {
  return change(name, [](Settings& settings) { settings.paused = true; });
}

Status Scheduler::resume(std::string_view name) {
  return change(name, [](Settings& settings) { settings.paused = false; });
}

Status Scheduler::set_rate(std::string_view name, std::optional<uint64_t> rate) {
  return change(name, [rate](Settings& settings) { settings.rate = rate; });
}

void Scheduler::clock_moved() {
  const MutexLock lock(mutex_);
  changed_.notify_all();
}

Status Scheduler::use_defaults() {
  return use_settings({});
}

SettingsByName Scheduler::all_settings() const {
  const MutexLock lock(mutex_);
  SettingsByName all;
  for (const std::unique_ptr<Slot>& slot : slots_) {
    Settings& settings = all[std::string(slot->worker.name())];
    settings.paused = slot->schedule.paused();
    if (!slot->rate_is_default) settings.rate = slot->schedule.rate();
  }
  return all;
}

Status Scheduler::use_settings(const SettingsByName& wanted) {
  for (const auto& [name, present] : all_settings()) {
    const auto found = wanted.find(name);
    const Settings next = found == wanted.end() ? Settings{} : found->second;
    if (next != present) TRY(change(name, [&next](Settings& settings) { settings = next; }));
  }
  return {};
}

Status Scheduler::between_steps(Duration timeout, const std::function<Status()>& task) {
  const Deadline deadline = Deadline::after(timeout);
  Status done;
  UniqueLock lock(mutex_);
  held_ = true;
  for (const std::unique_ptr<Slot>& slot : slots_) {
    const auto rests = [&]() REQUIRES(mutex_) { return !slot->stepping; };
    if (changed_.wait_until(lock, deadline.when(), rests)) continue;
    done = Error(Code::kBusy, fmt::format("the worker {} is busy; try again", slot->worker.name()));
  }
  lock.unlock();
  if (done.ok()) done = task();
  lock.lock();
  held_ = false;
  changed_.notify_all();
  return done;
}

}  // namespace strata::worker
