// Moves the clock in steps and runs worker passes after each.
#include "objstore/services/lifecycle/clock_advance.h"

#include <algorithm>

#include "objstore/object/upload_expiry.h"

namespace strata::lifecycle {
namespace {

using MayGoOn = std::function<Status(std::string_view worker)>;

// Steps grow beyond a day if an advance would otherwise exceed these numbers of steps or of
// versions examined.
constexpr uint64_t kStepsInAdvanceMax = 1000;
constexpr uint64_t kVisitsInAdvanceMax = 500'000;
// Expire, delete, remove the marker: each can make the next due at once. Clients that go on writing
// must not keep an advance from ending.
constexpr int kLastPassesMax = 8;

Result<worker::Progress> whole_pass(worker::Worker& worker, const MayGoOn& may_go_on) {
  for (;;) {
    TRY(may_go_on(worker.name()));
    TRY_ASSIGN(const worker::Step step, worker.step());
    if (!step.more) return worker.progress();
  }
}

// Returns how many versions or other units they examined.
Result<uint64_t> run_others(const AdvanceDeps& deps, const MayGoOn& may_go_on) {
  uint64_t visits = 0;
  for (worker::Worker* const other : deps.others) {
    TRY_ASSIGN(const worker::Progress pass, whole_pass(*other, may_go_on));
    visits += pass.done;
  }
  return visits;
}

Status walk_days(const AdvanceDeps& deps, LifecycleWorker& rules, std::chrono::seconds left,
                 const io::MovableClock::Move& move, const MayGoOn& may_go_on) {
  const auto day = std::chrono::ceil<std::chrono::seconds>(deps.day);
  uint64_t visits_left = kVisitsInAdvanceMax;
  for (uint64_t steps_left = kStepsInAdvanceMax; left.count() > 0; --steps_left) {
    TRY_ASSIGN(const worker::Progress pass, whole_pass(rules, may_go_on));
    TRY_ASSIGN(uint64_t visits, run_others(deps, may_go_on));
    visits += pass.done;
    visits_left -= std::min(visits_left, visits);
    const auto steps = static_cast<int64_t>(
        std::clamp<uint64_t>(visits_left / std::max<uint64_t>(visits, 1), 1, steps_left));
    const std::chrono::seconds step = std::min(left, std::max(day, left / steps));
    move(step);
    left -= step;
  }
  for (int i = 0; i < kLastPassesMax; ++i) {
    TRY_ASSIGN(const worker::Progress pass, whole_pass(rules, may_go_on));
    if (pass.findings == 0) break;
  }
  TRY(run_others(deps, may_go_on));
  return {};
}

}  // namespace

Status advance(const AdvanceDeps& deps, std::chrono::seconds by, const MayGoOn& may_go_on) {
  // Use separate workers: the background ones may be in a pass that began at an earlier time.
  LifecycleWorker rules(deps.store, deps.clock, deps.day, deps.run);
  std::optional<object::UploadExpiry> uploads;
  if (deps.upload_age) uploads.emplace(deps.store, deps.clock, *deps.upload_age, deps.run);
  TRY(may_go_on(rules.name()));
  if (uploads) TRY(may_go_on(uploads->name()));
  for (const worker::Worker* const other : deps.others) TRY(may_go_on(other->name()));
  return deps.clock.advance(by, [&](const io::MovableClock::Move& move) -> Status {
    Status done = walk_days(deps, rules, by, move, may_go_on);
    if (done.ok() && uploads) {
      const Result<worker::Progress> pass = whole_pass(*uploads, may_go_on);
      if (!pass.ok()) done = pass.error();
    }
    if (done.ok()) return done;
    return done.error().with_context("the clock has moved, but not all that is due was done");
  });
}

}  // namespace strata::lifecycle
