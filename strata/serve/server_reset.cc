// The steps of a reset, in their order. Each service erases its own data.
#include "strata/serve/server_reset.h"

#include "common/base/log.h"
#include "objstore/services/iam/directory.h"
#include "strata/init/init_run.h"
#include "strata/serve/gcs_seed.h"

namespace strata::app {
namespace {

// This file exists in the data folder during a reset. A start that finds it finishes the reset.
constexpr std::string_view kResetBegunFile = "reset.begun";

}  // namespace

Result<routes::ResetResult> ServerReset::reset(bool with_init) {
  TRY(testing_.check());
  if (std::string moved = services_.move->notice(); !moved.empty())
    return Error(Code::kConflict, moved);
  const MutexLock one_at_a_time(resetting_);
  if (runtime_.draining.load(std::memory_order_acquire))
    return Error(Code::kClosed, "the server stops");
  // First, since only this step may refuse: a volume in use on this host is not detached.
  TRY(services_.disk_apis->detach_from_host());
  runtime_.emulator.reset();  // first, so that stalled requests end
  runtime_.injector.drop_late_write();
  services_.queues->end_long_polls();
  TRY(runtime_.barrier.close());
  const Status done = wipe_and_set_up(with_init);
  runtime_.barrier.open();
  if (!done.ok()) return done.error().with_context("the reset is not complete; ask for it again");
  log::info("reset.done");
  return routes::ResetResult();
}

Result<routes::ResetResult> ServerReset::reseed() {
  TRY(testing_.check());
  const MutexLock one_at_a_time(resetting_);
  if (runtime_.draining.load(std::memory_order_acquire))
    return Error(Code::kClosed, "the server stops");
  TRY(apply_init(seed_document(options_.emulator.gcs_seed), true, true));
  return routes::ResetResult();
}

Status ServerReset::wipe_and_set_up(bool with_init) {
  const std::string begun = io::join_path(options_.data, kResetBegunFile);
  TRY(runtime_.files.open(begun, {.write = true, .create = true}));
  TRY(runtime_.files.sync_directory(options_.data));
  TRY(services_.disk_apis->end_tasks());
  TRY(services_.blocks->wipe());
  const auto wipe_store = [this]() -> Status {
    // Topics first: while they exist, their refused posts become parked events.
    TRY(runtime_.loops->run(services_.queues->wipe()));
    return services_.objects->wipe(*runtime_.loops, !options_.kms_key_file_given);
  };
  TRY(dispatcher_.reset(wipe_store));
  TRY(runtime_.loops->run(services_.webhooks->load()));
  // The control socket is not held back: a command may have restored a snapshot meanwhile.
  TRY(services_.blocks->wipe());
  services_.disk_apis->forget();
  TRY(services_.scheduler->use_defaults());

  // No data is left, and no request runs. Now the journal and the cost meter are cleared, and the
  // clock goes back to the real time, before anything new gets a date.
  TRY(services_.objects->clock().start_over());
  services_.journal.clear();
  services_.meter.mark();

  TRY(services_.objects->make_buckets(options_, *runtime_.loops));
  TRY(services_.blocks->make_volumes(options_));
  if (with_init) TRY(apply_init(options_.init, true));
  TRY(runtime_.files.remove_file(begun));
  return runtime_.files.sync_directory(options_.data);
}

Status ServerReset::set_up() {
  const std::string begun = io::join_path(options_.data, kResetBegunFile);
  return testing_.is_set() && runtime_.files.info(begun).ok() ? wipe_and_set_up(true)
                                                              : apply_init(options_.init, false);
}

Status ServerReset::apply_init(const std::string& init, bool again, bool replace) {
  if (init.empty()) return {};
  const AccessDeps access = services_.access_deps();
  return run_init(init, {runtime_.files, access, services_.blocks->catalog(),
                         services_.objects->s3(), services_.objects->events(), *services_.queues,
                         runtime_.credentials, options_.region, options_.data, again, replace});
}

}  // namespace strata::app
