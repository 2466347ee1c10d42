// Handles /v1/workers and /v1/scrub.
#include "strata/control/object_routes.h"
#include "strata/routes/workers.h"

namespace strata::app {
namespace {

Result<worker::WorkerStatus> apply_worker_change(worker::Scheduler& scheduler,
                                                 const routes::WorkerChange& change) {
  using Action = routes::WorkerAction;
  if (change.action == Action::kStart) TRY(scheduler.begin(change.name));
  if (change.action == Action::kPause) TRY(scheduler.pause(change.name));
  if (change.action == Action::kResume) TRY(scheduler.resume(change.name));
  if (change.action == Action::kRate) TRY(scheduler.set_rate(change.name, change.rate));
  return scheduler.show(change.name);
}

Result<routes::Scrub> describe_scrub(const worker::Scheduler& scheduler,
                                     const store::local::Scrub& scrub) {
  const store::local::ScrubCounts& counts = scrub.counts();
  routes::Scrub out;
  TRY_ASSIGN(out.worker, scheduler.show(scrub.name()));
  out.period_ms = std::chrono::duration_cast<std::chrono::milliseconds>(scrub.period()).count();
  out.verified = {counts.records, counts.small_blobs, counts.blob_files};
  out.repaired = counts.repaired;
  out.failed = counts.failed;
  for (const auto& kind : counts.by_kind()) out.findings.emplace(kind.name, kind.count);
  return out;
}

}  // namespace

void add_worker_routes(gateway::Router& router, worker::Scheduler& scheduler) {
  router.add(routes::kListWorkers, [&] { return routes::WorkerList{scheduler.list()}; });
  router.add(routes::kGetWorker,
             [&](const gateway::Named& one) { return scheduler.show(one.name); });
  router.add(routes::kChangeWorker, std::bind_front(apply_worker_change, std::ref(scheduler)));
}

void add_scrub_routes(gateway::Router& router, worker::Scheduler& scheduler,
                      const store::local::Scrub& scrub) {
  router.add(routes::kGetScrub, [&] { return describe_scrub(scheduler, scrub); });
  router.add(routes::kStartScrub, [&]() -> Result<routes::Scrub> {
    TRY(scheduler.begin(scrub.name()));
    return describe_scrub(scheduler, scrub);
  });
}

}  // namespace strata::app
