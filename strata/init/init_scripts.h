// InitScripts: runs the user's scripts at the stages of a server's life, as LocalStack's init hooks
// do, and records their results.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/mutex.h"
#include "common/base/result.h"
#include "strata/init/script_process.h"

namespace strata::app {

enum class InitStage : uint8_t { kBoot, kStart, kReady, kShutdown };
// By InitStage. The folder of "READY" is ready.d.
inline constexpr std::array<std::string_view, 4> kInitStages = {"BOOT", "START", "READY",
                                                                "SHUTDOWN"};

struct InitScript {
  InitStage stage = InitStage::kReady;
  std::string path{};
  std::string_view state = "UNKNOWN";  // then RUNNING, and SUCCESSFUL or ERROR
};

struct InitProgress {
  // By InitStage. Without scripts, the ready stage is complete as soon as anyone can ask.
  std::array<bool, kInitStages.size()> completed{false, false, true, false};
  std::vector<InitScript> scripts{};
};

// Thread rule: any thread; run() and stop() block.
class InitScripts {
 public:
  // Adds the scripts in the stages' folders below `root`. Returns whether it has such a folder.
  [[nodiscard]] Result<bool> add_stages(const std::string& root);
  // Adds the folder's *.sh and *.py by name, then those of its subfolders. It may be missing.
  [[nodiscard]] Status add_folder(InitStage stage, const std::string& folder) EXCLUDES(mutex_);
  void set_environment(ScriptEnvironment environment) EXCLUDES(mutex_);

  // Runs the stage's scripts one by one; a failure is logged and the next runs. Returns false if
  // the server is to stop, which ends the running script.
  [[nodiscard]] bool run(InitStage stage) EXCLUDES(running_);
  // Marks the ready stage as not run. Returns false if it has not completed.
  [[nodiscard]] bool rewind() EXCLUDES(mutex_);
  // Ends a running stage, then runs the shutdown stage for a bounded time.
  void stop() EXCLUDES(running_);

  [[nodiscard]] InitProgress progress() const EXCLUDES(mutex_);
  // Whether the ready stage has scripts and has not completed.
  [[nodiscard]] bool delays_readiness() const EXCLUDES(mutex_);

 private:
  bool run_until(InitStage stage, const std::function<bool()>& cancelled) EXCLUDES(running_);
  void run_one(size_t index, const std::function<bool()>& cancelled) EXCLUDES(mutex_);

  Mutex running_;
  mutable Mutex mutex_;
  InitProgress progress_ GUARDED_BY(mutex_);
  ScriptEnvironment environment_ GUARDED_BY(mutex_);
  std::atomic<bool> stopping_{false};
};

}  // namespace strata::app
