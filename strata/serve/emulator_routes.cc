// Declares and handles the routes. From the network only the emulators' own paths lead to them
// (objstore/api/test_api).
#include "strata/serve/emulator_routes.h"

#include <unistd.h>

#include <atomic>
#include <csignal>
#include <memory>

namespace strata::app {
namespace {

struct HealthAction {
  std::string action;
  JSON_FIELDS(HealthAction, required(action))
};

using Done = routes::ResetResult;

constexpr gateway::Route<HealthAction, Done> kHealthAction{
    {"localStackAction", "POST", "/v1/localstack/health", "Restart or stop, as LocalStack does"}};
constexpr gateway::Route<gateway::Empty, Done> kDeleteAll{
    {"deleteAll", "POST", "/v1/fake-gcs/delete_all", "Reset without fake-gcs-server's seed"}};
constexpr gateway::Route<gateway::Empty, Done> kPostReseed{
    {"postReseed", "POST", "/v1/fake-gcs/reseed", "Upload fake-gcs-server's seed again"}};
constexpr gateway::Route<gateway::Empty, Done> kPutReseed{
    {"putReseed", "PUT", "/v1/fake-gcs/reseed", "Upload fake-gcs-server's seed again"}};

Status restart_with_scripts(InitScripts& scripts, ServerReset& reset) {
  Error busy(Code::kConflict, "the init scripts are still running");
  if (scripts.delays_readiness()) return busy;
  TRY(reset.reset());
  if (!scripts.rewind()) return busy;
  if (!scripts.run(InitStage::kReady)) return Error(Code::kClosed, "the server stops");
  return {};
}

}  // namespace

void add_emulator_routes(gateway::Router& router, Runtime& runtime, ServerReset& reset,
                         const TestingMark& testing, std::function<void()> announce_ready) {
  if (!runtime.options.testing) return;
  const auto restarting = std::make_shared<std::atomic<bool>>(false);
  router.add(kHealthAction,
             [&runtime, &reset, &testing, restarting,
              announce = std::move(announce_ready)](const HealthAction& asked) -> Result<Done> {
               if (runtime.options.like != Like::kLocalStack) {
                 return Error(Code::kNotFound, "this server runs without --like localstack");
               }
               if (asked.action == "restart") {
                 // A second reset would erase what the first one's scripts are making.
                 if (restarting->exchange(true))
                   return Error(Code::kConflict, "a restart is under way");
                 const Status restarted = restart_with_scripts(runtime.scripts, reset);
                 restarting->store(false);
                 if (!restarted.ok()) return restarted.error();
                 announce();
               } else if (asked.action == "kill") {
                 TRY(testing.check());
                 kill(getpid(), SIGTERM);
               } else {
                 return Error(Code::kInvalidArgument, "the action is restart or kill");
               }
               return Done();
             });
  const EmulatorOptions& emulator = runtime.options.emulator;
  // With an explicit --testing, both paths are the reset, whichever command started the server.
  const bool as_fake_gcs = emulator.program == EmulatorProgram::kFakeGcs && !emulator.testing_given;
  const bool with_init = !as_fake_gcs || !emulator.init_is_seed;
  router.add(kDeleteAll, [&reset, with_init] { return reset.reset(with_init); });
  const auto reseed = [&reset, as_fake_gcs] {
    return as_fake_gcs ? reset.reseed() : reset.reset();
  };
  router.add(kPostReseed, reseed);
  router.add(kPutReseed, reseed);
}

}  // namespace strata::app
