// The steps of a reset, in their order. Each service erases its own data.
#include "strata/serve/server_reset.h"

#include "common/base/log.h"
#include "objstore/services/iam/directory.h"
#include "strata/init/init_run.h"
#include "strata/serve/gcs_seed.h"

namespace strata::app {
namespace {

// This file exists in the data folder during a reset. A start that finds it finishes the reset.
// During a restore it has a line with the name of the state.
constexpr std::string_view kResetBegunFile = "reset.begun";

}  // namespace

Status ServerReset::guarded(const Task& task) {
  TRY(testing_.check());
  if (std::string moved = services_.move->notice(); !moved.empty())
    return Error(Code::kConflict, moved);
  const MutexLock one_at_a_time(resetting_);
  if (runtime_.draining.load(std::memory_order_acquire))
    return Error(Code::kClosed, "the server stops");
  return task();
}

Status ServerReset::without_clients(const Task& task) {
  // First, since only this step may refuse: a volume in use on this host is not detached.
  TRY(services_.disk_apis->detach_from_host());
  runtime_.emulator.reset();  // first, so that stalled requests end
  runtime_.injector.drop_late_write();
  services_.queues->end_long_polls();
  TRY(runtime_.barrier.close());
  Status done = task();
  runtime_.barrier.open();
  return done;
}

Status ServerReset::recorded(const std::string& state, const Task& task) {
  const std::string begun = io::join_path(options_.data, kResetBegunFile);
  TRY_ASSIGN(const auto file,
             runtime_.files.open(begun, {.write = true, .create = true, .truncate = true}));
  // A full disk may refuse the name, and a power cut may lose it. A start then resets instead.
  if (!state.empty()) (void)file->write_at(0, as_bytes(state + '\n'));
  TRY(runtime_.files.sync_directory(options_.data));
  TRY(task());
  TRY(runtime_.files.remove_file(begun));
  return runtime_.files.sync_directory(options_.data);
}

std::optional<std::string> ServerReset::unfinished() const {
  const std::string begun = io::join_path(options_.data, kResetBegunFile);
  if (!testing_.is_set() || !runtime_.files.info(begun).ok()) return std::nullopt;
  const Result<ByteVector> line = io::read_file(runtime_.files, begun, kKiB);
  if (!line.ok() || !as_text(*line).ends_with('\n')) return "";
  return std::string(as_text(*line).substr(0, line->size() - 1));
}

Result<routes::ResetResult> ServerReset::reset(bool with_init) {
  const Task wipe = [&]() -> Status {
    const Status done = recorded("", [&] { return wipe_and_set_up(with_init); });
    if (done.ok()) return {};
    return done.error().with_context("the reset is not complete; ask for it again");
  };
  TRY(guarded([&] { return without_clients(wipe); }));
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
  return services_.objects->flush();
}

Status ServerReset::set_up() {
  if (!unfinished()) return apply_init(options_.init, false);
  return recorded("", [this] { return wipe_and_set_up(true); });
}

Status ServerReset::apply_init(const std::string& init, bool again, bool replace) {
  if (init.empty()) return {};
  const AccessDeps access = services_.access_deps();
  return run_init(init, {runtime_.files, access, services_.blocks->catalog(),
                         services_.objects->s3(), services_.objects->events(), *services_.queues,
                         runtime_.credentials, options_.region, options_.data, again, replace});
}

}  // namespace strata::app
