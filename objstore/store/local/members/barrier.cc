// Sends a marker to all drives and waits for it; runs tasks on a drive's committer.
#include "objstore/store/local/members/barrier.h"

#include <algorithm>
#include <condition_variable>
#include <future>

#include "common/base/mutex.h"

namespace strata::store::local {

namespace {

class Barrier final : public drive::PendingChange {
 public:
  explicit Barrier(Core& core) : core_(core) { change_.marker = true; }
  [[nodiscard]] const drive::Change& change() const noexcept override { return change_; }
  [[nodiscard]] drive::Change& numbered() noexcept { return change_; }

  void expect(size_t drives) {
    const MutexLock lock(mutex_);
    left_ = drives;
    left_to_flush_ = drives;
  }
  void ended(size_t, const Status&) noexcept override {
    const MutexLock lock(mutex_);
    if (--left_ > 0) return;
    core_.order.ended(change_, true);
    done_.notify_all();
  }
  void flushed(size_t) noexcept override {
    const MutexLock lock(mutex_);
    if (--left_to_flush_ == 0) core_.order.flushed(change_, true);
  }
  [[nodiscard]] bool wait(Deadline deadline) {
    UniqueLock lock(mutex_);
    return done_.wait_until(lock, deadline.when(),
                            [this]() REQUIRES(mutex_) { return left_ == 0; });
  }

 private:
  Core& core_;
  drive::Change change_;
  Mutex mutex_;
  std::condition_variable done_;
  size_t left_ GUARDED_BY(mutex_) = 0;
  size_t left_to_flush_ GUARDED_BY(mutex_) = 0;
};

// Under the order's lock, so that the receipts include all that the marker names as agreed.
void submit_marker(Core& core, const std::shared_ptr<Barrier>& marker,
                   const std::vector<size_t>& instances) {
  marker->numbered().receipts = core.receipts.of_members(core.view().current);
  for (const size_t instance : instances) core.drive(instance).committer().submit(marker);
}

// Sends none if the view has changed.
void send_marker(Core& core, const View& view, const std::vector<size_t>& instances) {
  if (instances.empty()) return;
  const auto marker = std::make_shared<Barrier>(core);
  marker->expect(instances.size());
  const auto still_the_view = [&] { return &core.view() == &view; };
  (void)core.order.begin(marker->numbered(), core.all_in_service(view), still_the_view,
                         [&] { submit_marker(core, marker, instances); });
}

}  // namespace

std::vector<size_t> instances_in(const Core& core, std::initializer_list<const View*> views) {
  std::vector<size_t> instances;
  const auto add = [&](const Plan& plan) {
    for (const Assignment& assignment : plan.assignments) {
      if (!core.instance(assignment.instance).in_service()) continue;
      if (std::ranges::count(instances, assignment.instance) == 0) {
        instances.push_back(assignment.instance);
      }
    }
  };
  for (const View* view : views) {
    add(view->current);
    if (view->next) add(*view->next);
  }
  return instances;
}

Status pass_barrier(Core& core, std::unique_ptr<View> view) {
  const std::vector<size_t> instances = instances_in(core, {view.get()});
  if (instances.empty()) return Error(Code::kIo, "no drive is in service");
  const auto milestone = std::make_shared<Barrier>(core);
  milestone->expect(instances.size());
  const bool all_in = core.all_in_service(*view);
  const auto enter = [&] {
    core.set_view(std::move(view));
    return true;
  };
  (void)core.order.begin(milestone->numbered(), all_in, enter,
                         [&] { submit_marker(core, milestone, instances); });
  if (milestone->wait(Deadline::after(kDriveWait))) return {};
  return Error(Code::kTimeout, "a drive takes very long to flush what was written");
}

void send_receipt(Core& core) {
  if (core.replicas == 1 || !core.order.is_receipt_due()) return;
  const View& view = core.view();
  std::vector<size_t> instances = core.serving();
  // On a full disk, the changes of other drives must not use up the room that deletes need.
  std::erase_if(instances, [&, last_marker = core.order.last_marker()](size_t instance) {
    drive::Drive& drive = core.drive(instance);
    return !drive.space().reserve().is_whole() && drive.last_sequence() <= last_marker;
  });
  send_marker(core, view, instances);
}

Status flush_changes(Core& core, Duration wait) {
  const uint64_t last = core.order.last_change();
  if (core.durability == drive::Durability::kStrict ||
      core.order.wait_until_durable(last, Deadline::after(Duration::zero()))) {
    return {};
  }
  // A drive flushes a marker at once. Without one the wait below is only longer.
  const View& view = core.view();
  const std::vector<size_t> serving = core.serving();
  send_marker(core, view, serving);
  if (!core.order.wait_until_durable(last, Deadline::after(wait))) {
    return Error(Code::kTimeout, "a drive takes very long to flush what was written");
  }
  for (const size_t instance : serving) TRY(core.drive(instance).health().check());
  return {};
}

Status run_on_drive(Core& core, size_t instance, std::function<Status(drive::Index&)> function) {
  drive::Drive& drive = core.drive(instance);
  TRY(drive.health().check());
  const auto done = std::make_shared<std::promise<Status>>();
  std::future<Status> outcome = done->get_future();
  const bool queued =
      drive.committer().run([&drive, done, function = std::move(function)](drive::Index& index) {
        Status status = drive.health().check();
        if (status.ok()) status = function(index);
        done->set_value(std::move(status));
      });
  if (!queued) return Error(Code::kBusy, "too much is waiting for drive " + drive.path());
  if (outcome.wait_for(kDriveWait) != std::future_status::ready) {
    return Error(Code::kTimeout, "drive " + drive.path() + " takes very long to answer");
  }
  return outcome.get();
}

}  // namespace strata::store::local
