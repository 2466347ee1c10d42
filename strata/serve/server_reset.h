// ServerReset: brings a server to its initial state: --init at a start, and `strata reset`.
#pragma once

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
  [[nodiscard]] Result<routes::ResetResult> reset() EXCLUDES(resetting_);
  // Waits for a running reset. None begins once Runtime::draining is set.
  void wait() EXCLUDES(resetting_) { const MutexLock lock(resetting_); }

 private:
  [[nodiscard]] Status wipe_and_set_up();
  [[nodiscard]] Status apply_init_file(bool again);

  Runtime& runtime_;
  const ServeOptions& options_;
  Services& services_;
  const TestingMark& testing_;
  events::Dispatcher& dispatcher_;
  Mutex resetting_;
};

}  // namespace strata::app
