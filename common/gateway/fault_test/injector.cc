// Begins and ends trials, and hands requests and events to the current one.
#include "common/gateway/fault_test/injector.h"

#include <thread>

#include "common/gateway/fault_test/key_shape.h"
#include "common/gateway/fault_test/trial_plan.h"

namespace strata::fault_test {
namespace {

constexpr std::chrono::seconds kEventsTimeout{3};
constexpr uint64_t kOutageMsMax = 86'400'000;

// So that the setup's events reach the workload, and the workload's the checker.
void wait_for_events(const std::function<bool()>& delivers_events) {
  const Deadline end = Deadline::after(kEventsTimeout);
  while (delivers_events() && !end.passed(std::chrono::steady_clock::now())) {
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

}  // namespace

Injector::Injector(faults::Emulator& emulator) : emulator_(emulator) {
  emulator.faults.event_hook = [this](std::string_view target, std::string_view bucket,
                                      std::string_view key) {
    const std::shared_ptr<Trial> trial = current();
    return trial ? trial->faults_of_event(target, bucket, key) : faults::EventFaults();
  };
}

std::unique_ptr<gateway::FaultPlan> Injector::plan_for(http::Exchange& exchange,
                                                       async::ByteSource& body, bool within) {
  std::shared_ptr<Trial> trial = current();
  if (!trial) return emulator_.plan_for(exchange, body, within);
  return make_trial_plan(std::move(trial), emulator_, exchange, body, within);
}

std::shared_ptr<Trial> Injector::current() const {
  if (!active_.load(std::memory_order_acquire)) return nullptr;
  const MutexLock lock(mutex_);
  return trial_;
}

Result<std::shared_ptr<Trial>> Injector::running() const {
  std::shared_ptr<Trial> trial = current();
  if (!trial) return Error(Code::kNotFound, "no fault test is running on this server");
  return trial;
}

void Injector::replace(std::shared_ptr<Trial> trial) {
  const MutexLock lock(mutex_);
  trial_ = std::move(trial);
  active_.store(trial_ != nullptr, std::memory_order_release);
}

void Injector::drop_late_write() {
  if (const std::shared_ptr<Trial> trial = current()) trial->drop_late_write();
}

void Injector::add_routes(gateway::Router& router, const std::function<bool()>& delivers_events) {
  router.add(kBeginTrial, [this](TrialSpec& spec) -> Status {
    if (spec.point.pattern.size() > kShapeBytesMax || spec.outage_ms > kOutageMsMax) {
      return Error(Code::kInvalidArgument, "the trial's pattern or outage is too long");
    }
    if (spec.then && (!spec.fault || !can_begin_pair(*spec.fault) ||
                      spec.then->point.pattern.size() > kShapeBytesMax)) {
      return Error(Code::kInvalidArgument, "the trial's second fault cannot follow its first");
    }
    if (const std::shared_ptr<Trial> abandoned = current()) abandoned->set_paused(true);
    replace(std::make_shared<Trial>(std::move(spec)));
    return {};
  });
  router.add(kGetTrial, [this]() -> Result<TrialState> {
    TRY_ASSIGN(const auto trial, running());
    return trial->state();
  });
  router.add(kTimeIsUp, [this]() -> Result<ExtraTime> {
    TRY_ASSIGN(const auto trial, running());
    return trial->time_is_up();
  });
  router.add(kChangeCopy, [this](const CopyChange& change) -> Status {
    TRY_ASSIGN(const auto trial, running());
    trial->change_copy(change);
    return {};
  });
  router.add(kPauseTrial, [this, delivers_events](PauseChange change) -> Result<PauseChange> {
    TRY_ASSIGN(const auto trial, running());
    const bool was_paused = trial->set_paused(true);
    wait_for_events(delivers_events);
    trial->set_paused(change.paused);
    return PauseChange{was_paused};
  });
  router.add(kEndTrial, [this, delivers_events]() -> Result<Trace> {
    TRY_ASSIGN(const auto trial, running());
    trial->set_paused(true);
    wait_for_events(delivers_events);
    replace(nullptr);
    return trial->trace();
  });
}

}  // namespace strata::fault_test
