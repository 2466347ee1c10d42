// RunOnce: takes the lease, runs the job and records its edition.
#include "objstore/object/run_once.h"

#include "common/base/log.h"
#include "objstore/object/outbox.h"
#include "objstore/store/lease_wait.h"

namespace strata::object {
namespace {

void record_edition(const RunOnce& once, std::optional<std::string> before) {
  const Status recorded = once.loops.run(
      once.objects.replace_metadata_record(once.name, std::move(before), once.edition));
  if (recorded.ok() || recorded.error().reason == store::kReasonRaced) return;
  log::warning("store.not_noted", {{"note", once.name}, {"error", recorded.error().to_string()}});
}

}  // namespace

Status RunOnce::run(const std::function<Status(bool done_before)>& work) const {
  store::Coordinator* const others = objects.outbox().store().coordinator();
  std::unique_ptr<store::Lease> lease;
  if (others != nullptr) {
    TRY_ASSIGN(lease, loops.run(store::wait_for_lease(*others, name)));
  }
  const Result<std::optional<std::string>> before = loops.run(objects.metadata_record(name));
  if (others != nullptr && !before.ok()) return before.error();
  TRY(work(others != nullptr && *before == edition));
  // Record it in a local store too, which may later migrate to a shared one.
  if (before.ok() && *before != edition) record_edition(*this, *before);
  return {};
}

void RunOnce::record_if_missing() const {
  record_edition(*this, std::nullopt);
}

}  // namespace strata::object
