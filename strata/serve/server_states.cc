// The steps of a save and of a restore, in their order.
#include "strata/serve/server_states.h"

#include "common/base/log.h"
#include "common/base/wait_until.h"
#include "objstore/api/s3/delivery/access_log.h"
#include "objstore/services/states/saved_states.h"
#include "strata/serve/state_attachment.h"
#include "strata/serve/state_file.h"

namespace strata::app {
namespace {

// How long a save waits for events, jobs and leaving clients.
constexpr std::chrono::seconds kStateSettleTime{3};
constexpr std::chrono::seconds kWorkerStepTimeout{30};

routes::SavedState describe_state(const states::StateInfo& info) {
  return {info.name, info.saved_ms, info.buckets, info.objects, info.bytes, info.damage};
}

}  // namespace

void ServerStates::add_routes(gateway::Router& router) {
  router.add(routes::kListStates, [this] { return list(); });
  router.add(routes::kRemoveState,
             [this](const gateway::Named& state) { return remove(state.name); });
  router.add(routes::kSaveState,
             [this](const routes::StateRequest& request, gateway::Channel channel) {
               return run(&ServerStates::save, request, channel);
             });
  router.add(routes::kRestoreState,
             [this](const routes::StateRequest& request, gateway::Channel channel) {
               return run(&ServerStates::restore, request, channel);
             });
}

Result<routes::SavedState> ServerStates::run(Action action, const routes::StateRequest& request,
                                             gateway::Channel channel) {
  if (!request.file.empty() && channel != gateway::Channel::kSocket) {
    return Error(Code::kPermissionDenied,
                 "only `strata state` on the server's machine may name a file");
  }
  routes::SavedState state;
  const Task task = [&]() -> Status {
    if (!request.file.empty()) TRY(check_state_path(request.file));
    TRY(std::invoke(action, this, request));
    TRY_ASSIGN(states::SavedStates* const store, services_.objects->states());
    for (const states::StateInfo& info : store->list()) {
      if (info.name == request.name) state = describe_state(info);
    }
    return {};
  };
  TRY(reset_.guarded(task));
  return state;
}

Result<routes::SavedStateList> ServerStates::list() {
  routes::SavedStateList all;
  const Task task = [&]() -> Status {
    TRY_ASSIGN(states::SavedStates* const store, services_.objects->states());
    for (const states::StateInfo& info : store->list()) all.states.push_back(describe_state(info));
    return {};
  };
  TRY(reset_.guarded(task));
  return all;
}

Status ServerStates::remove(const std::string& name) {
  return reset_.guarded([&]() -> Status {
    TRY_ASSIGN(states::SavedStates* const store, services_.objects->states());
    TRY(store->remove(name));
    free_unused_volume_data(services_);
    return {};
  });
}

// Requests are still served while this waits: a subscriber may need them to answer a post.
Status ServerStates::without_background_work(Posts posts, const Task& task) {
  services_.disk_apis->pause_deferred_work();
  Status done = services_.scheduler->between_steps(
      kWorkerStepTimeout, [&] { return services_.queues->pause_for(posts, task); });
  services_.disk_apis->resume_deferred_work();
  return done;
}

Status ServerStates::save(const routes::StateRequest& request) {
  if (reset_.unfinished()) {
    return Error(Code::kConflict, "the last reset or restore is not complete; ask for it again");
  }
  TRY(wait_until_settled());
  const Task task = [&] {
    return dispatcher_.pause_for([&] { return save_without_requests(request.name); });
  };
  const Status saved = without_background_work(Posts::kAwait, task);
  dispatcher_.recount();
  free_unused_volume_data(services_);
  if (!saved.ok()) return saved.error();
  log::info("state.saved", {{"name", request.name}});
  return request.file.empty() ? Status() : write_state_file(services_, request.name, request.file);
}

// An event that is still pending is saved, and delivered after each restore.
Status ServerStates::wait_until_settled() {
  const exports::SavedVolumeDeps deps = services_.blocks->saved_volume_deps(runtime_.options);
  Status idle;
  const auto settled = [&] {
    idle = exports::check_volumes_can_be_saved(deps);
    if (idle.ok()) idle = services_.disk_apis->check_no_task_runs();
    return idle.ok() ? !dispatcher_.is_delivering() : idle.error().code != Code::kBusy;
  };
  (void)wait_until(settled, kStateSettleTime);
  if (idle.ok()) return {};
  return Error(Code::kConflict, "the state is not saved: " + idle.error().message);
}

Status ServerStates::save_without_requests(const std::string& name) {
  const Task task = [&]() -> Status {
    services_.disk_apis->pause_deferred_work();  // of the last requests
    TRY(services_.disk_apis->check_no_task_runs());
    TRY(services_.objects->access_log().step());  // its latest lines are only in memory
    TRY_ASSIGN(states::SavedStates* const store, services_.objects->states());
    TRY_ASSIGN(std::string attachment, make_attachment(services_));
    TRY(store->save(name, std::move(attachment)));
    return {};
  };
  services_.queues->end_long_polls();
  TRY(runtime_.barrier.close());
  Status saved = task();
  runtime_.barrier.open();
  return saved;
}

Status ServerStates::restore(const routes::StateRequest& request) {
  const std::string& name = request.name;
  if (!request.file.empty()) {
    const Status read = read_state_file(services_, name, request.file);
    free_unused_volume_data(services_);
    if (!read.ok()) return read.error();
  }
  TRY_ASSIGN(const CheckedAttachment attachment, prepare(name));
  const Task replace = [&]() -> Status {
    const Status done = reset_.recorded(name, [&] { return replace_data(name, attachment); });
    if (done.ok()) return {};
    return done.error().with_context("the restore is not complete; ask for it again, or reset");
  };
  return without_background_work(Posts::kCancel, [&] { return reset_.without_clients(replace); });
}

bool ServerStates::finish_restore() {
  const std::string name = reset_.unfinished().value_or("");
  if (name.empty()) return false;
  const Status done = reset_.recorded(name, [&]() -> Status {
    TRY_ASSIGN(const CheckedAttachment attachment, prepare(name));
    return replace_data(name, attachment);
  });
  if (done.ok()) return true;
  log::warning(
      "state.not_restored",
      {{"name", name}, {"error", done.error().to_string()}, {"note", "the server is reset"}});
  runtime_.emulator.reset();
  return false;
}

Result<CheckedAttachment> ServerStates::prepare(const std::string& name) {
  TRY_ASSIGN(states::SavedStates* const store, services_.objects->states());
  TRY_ASSIGN(const std::string text, store->prepare(name));
  Result<CheckedAttachment> attachment = check_attachment(services_, text);
  const Status ready = attachment.ok() ? attachment->volumes->make_images() : attachment.error();
  if (!ready.ok()) return ready.error().with_context("the state '" + name + "'");
  return attachment;
}

Status ServerStates::replace_data(const std::string& name, const CheckedAttachment& attachment) {
  TRY_ASSIGN(states::SavedStates* const store, services_.objects->states());
  TRY(services_.disk_apis->end_tasks());
  TRY(services_.blocks->wipe());
  const Task replace_store = [&]() -> Status {
    // The clock first: by a later one, restored objects might have expired.
    TRY(services_.objects->clock().restore(attachment.clock));
    TRY(store->restore(name));
    TRY(runtime_.loops->run(services_.queues->forget_rows()));
    // Pending events need their webhooks and their rules.
    TRY(runtime_.loops->run(services_.webhooks->load()));
    return faults::restore_emulation(runtime_.emulator, attachment.emulation);
  };
  TRY(dispatcher_.reset(replace_store));
  // The control socket is not held back: a command may have read the snapshots meanwhile.
  TRY(services_.blocks->snapshots().forget_own());
  services_.disk_apis->forget();
  TRY(attachment.volumes->put_back());
  TRY(services_.scheduler->use_settings(attachment.workers));
  services_.journal.clear();
  services_.meter.mark();
  dispatcher_.recount();
  log::info("state.restored", {{"name", name}});
  return {};
}

}  // namespace strata::app
