// ServerReset: brings a server to its initial state: --init at a start, and `strata reset`.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "common/base/mutex.h"
#include "objstore/services/events/dispatcher.h"
#include "strata/routes/testing.h"
#include "strata/serve/services.h"
#include "strata/serve/testing_mark.h"

namespace strata::app {

// Thread rule: any thread that may block.
class ServerReset {
 public:
  // All outlive the last call.
  ServerReset(Runtime& runtime, Services& services, const TestingMark& testing,
              events::Dispatcher& dispatcher)
      : runtime_(runtime),
        options_(runtime.options),
        services_(services),
        testing_(testing),
        dispatcher_(dispatcher) {}

  // At the start: runs --init, or finishes a reset that was interrupted.
  [[nodiscard]] Status set_up();
  // Requests to the clouds' APIs wait while it runs.
  [[nodiscard]] Result<routes::ResetResult> reset(bool with_init = true) EXCLUDES(resetting_);
  // Uploads what fake-gcs-server's seed folder holds now. Other objects stay.
  [[nodiscard]] Result<routes::ResetResult> reseed() EXCLUDES(resetting_);
  // Waits for a running reset. None begins once Runtime::draining is set.
  void wait() EXCLUDES(resetting_) { const MutexLock lock(resetting_); }

  // The parts of a reset that saved states share. The others are called within the first, or before
  // the server serves.
  using Task = std::function<Status()>;
  // Calls `task` if a reset is allowed, and while no other reset or task runs.
  [[nodiscard]] Status guarded(const Task& task) EXCLUDES(resetting_);
  // Detaches volumes, removes fault rules, and calls `task` while requests wait.
  [[nodiscard]] Status without_clients(const Task& task);
  // Calls `task`, which replaces the data by that of the state; empty: by none. Unless it succeeds,
  // unfinished() returns that name, even after a crash.
  [[nodiscard]] Status recorded(const std::string& state, const Task& task);
  [[nodiscard]] std::optional<std::string> unfinished() const;

 private:
  [[nodiscard]] Status wipe_and_set_up(bool with_init);
  [[nodiscard]] Status apply_init(const std::string& init, bool again, bool replace = false);

  Runtime& runtime_;
  const ServeOptions& options_;
  Services& services_;
  const TestingMark& testing_;
  events::Dispatcher& dispatcher_;
  Mutex resetting_;
};

}  // namespace strata::app
