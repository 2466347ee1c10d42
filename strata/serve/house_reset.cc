// House: back to the state after the first start. Each room wipes what it owns; this is the order.
#include <nlohmann/json.hpp>

#include "common/base/log.h"
#include "common/codec/json.h"
#include "objstore/iam/directory.h"
#include "objstore/s3/s3_dialect.h"
#include "strata/base/control_paths.h"
#include "strata/init/init_run.h"
#include "strata/serve/house.h"

namespace strata::roof {
namespace {

// In the data folder from the first change of a reset to its last: a start finishes that reset.
constexpr std::string_view kResetBegunFile = "reset.begun";

}  // namespace

void House::mount_reset() {
  control_handler_->mount(kResetPath, [this](const auto& method, const auto& path, const auto&) {
    if (path != kResetPath) return control_error(Error(Code::kNotFound, "there is no " + path));
    if (method != "POST") return control_error(Error(Code::kUnsupported, "a reset is a POST"));
    const Status done = reset();
    return done.ok() ? ControlAnswer{200, codec::dump_json({{"status", "OK"}})}
                     : control_error(done.error());
  });
}

Status House::reset() {
  TRY(check_testing_folder());
  if (std::string moved = move_->notice(); !moved.empty()) return Error(Code::kConflict, moved);
  const MutexLock one_at_a_time(resetting_);
  if (draining_.load(std::memory_order_acquire)) return Error(Code::kClosed, "the server stops");
  // First, since it alone may refuse: what this host has in use is not taken from it.
  TRY(cloud_front_->detach_from_host());
  emulator_.reset();  // first, so that stalled requests end
  TRY(gate_.close());
  const Status done = wipe_and_set_up();
  gate_.open();
  if (!done.ok()) return done.error().with_context("the reset is not complete; ask for it again");
  log::info("reset.done");
  return {};
}

Status House::wipe_and_set_up() {
  const std::string begun = io::join_path(options_.data, kResetBegunFile);
  TRY(files_->open(begun, {.write = true, .create = true}));
  TRY(files_->sync_directory(options_.data));
  TRY(cloud_front_->end_tasks());
  TRY(blocks_->wipe());
  TRY(objects_->wipe(*loops_, !options_.kms_key_file_given));
  courier_->forget();
  TRY(loops_->run(queues_->wipe()));
  // The control socket has no gate: a verb may have restored one of those snapshots meanwhile.
  TRY(blocks_->wipe());
  cloud_front_->forget();
  TRY(crew_->use_defaults());

  // NO DATA IS LEFT, AND NO REQUEST RUNS. Here fault rules, journal and cost are cleared, and the
  // clock goes back to the real time, before anything new gets a date.
  TRY(objects_->clock().start_over());
  journal_.clear();
  meter_.mark();

  TRY(objects_->make_buckets(options_, *loops_));
  TRY(blocks_->make_volumes(options_));
  TRY(carry_out_init(true));
  TRY(files_->remove_file(begun));
  return files_->sync_directory(options_.data);
}

Status House::set_up() {
  const std::string begun = io::join_path(options_.data, kResetBegunFile);
  return testing_folder_ && files_->info(begun).ok() ? wipe_and_set_up() : carry_out_init(false);
}

Status House::carry_out_init(bool again) {
  if (options_.init.empty()) return {};
  const AccessGround access{
      objects_->directory(), objects_->objects(), *loops_, objects_->clock(), random_,
      options_.region};
  return run_init(options_.init,
                  {*files_, access, blocks_->catalog(), objects_->s3(), objects_->events(),
                   *queues_, credentials_, options_.region, options_.data, again});
}

}  // namespace strata::roof
