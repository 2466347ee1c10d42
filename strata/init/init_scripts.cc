// Finds init scripts, and runs a stage's scripts in order.
#include "strata/init/init_scripts.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <filesystem>

#include "common/base/deadline.h"
#include "common/base/log.h"
#include "common/base/parse.h"

namespace strata::app {
namespace {

namespace fs = std::filesystem;

constexpr size_t kEntriesMax = 100'000;  // below one stage's folder
constexpr size_t kScriptsMax = 1000;
constexpr std::chrono::seconds kShutdownTime{10};
constexpr auto kReadyIndex = static_cast<size_t>(InitStage::kReady);

// Every thread blocks these signals, so one stays pending until the main thread takes it.
bool stop_signal_is_pending() {
  sigset_t pending;
  sigpending(&pending);
  return sigismember(&pending, SIGTERM) == 1 || sigismember(&pending, SIGINT) == 1;
}

Result<std::vector<fs::path>> find_scripts(const std::string& folder) {
  std::vector<fs::path> found;
  std::error_code ignored;
  if (!fs::is_directory(folder, ignored)) return found;
  std::error_code error;
  size_t entries = 0;
  for (fs::recursive_directory_iterator at(fs::absolute(folder, ignored), error), end;
       !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename();
    // A mounted Kubernetes ConfigMap has each file a second time in such a folder.
    if (name.starts_with("..")) at.disable_recursion_pending();
    if ((name.ends_with(".sh") || name.ends_with(".py")) && at->is_regular_file(ignored)) {
      found.push_back(at->path());
    }
    if (++entries > kEntriesMax || found.size() > kScriptsMax) {
      return Error(Code::kTooLarge, fmt::format("{} has more than {} scripts or {} files", folder,
                                                kScriptsMax, kEntriesMax));
    }
  }
  if (error) return errno_error(error.value(), "reading the scripts in " + folder);
  std::ranges::sort(found, {}, [](const fs::path& path) {
    return std::pair(path.parent_path(), path.filename());
  });
  return found;
}

}  // namespace

Result<bool> InitScripts::add_stages(const std::string& root) {
  bool any = false;
  for (size_t stage = 0; stage < kInitStages.size(); ++stage) {
    const std::string folder = fmt::format("{}/{}.d", root, ascii_lower(kInitStages.at(stage)));
    std::error_code ignored;
    any = any || fs::is_directory(folder, ignored);
    TRY(add_folder(static_cast<InitStage>(stage), folder));
  }
  return any;
}

Status InitScripts::add_folder(InitStage stage, const std::string& folder) {
  TRY_ASSIGN(const std::vector<fs::path> paths, find_scripts(folder));
  const MutexLock lock(mutex_);
  for (const fs::path& path : paths) {
    const bool known = std::ranges::count(progress_.scripts, path.native(), &InitScript::path) > 0;
    if (!known) progress_.scripts.push_back({stage, path});
    progress_.completed.at(static_cast<size_t>(stage)) = false;
  }
  return {};
}

void InitScripts::set_environment(ScriptEnvironment environment) {
  const MutexLock lock(mutex_);
  environment_ = std::move(environment);
}

bool InitScripts::run(InitStage stage) {
  return run_until(stage, [this] { return stopping_.load() || stop_signal_is_pending(); });
}

bool InitScripts::rewind() {
  const MutexLock lock(mutex_);
  if (!progress_.completed.at(kReadyIndex)) return false;
  for (InitScript& script : progress_.scripts) {
    if (script.stage != InitStage::kReady) continue;
    script.state = "UNKNOWN";
    progress_.completed.at(kReadyIndex) = false;
  }
  return true;
}

void InitScripts::stop() {
  stopping_.store(true);
  run_until(InitStage::kShutdown, [end = Deadline::after(kShutdownTime)] {
    return end.passed(std::chrono::steady_clock::now()) || stop_signal_is_pending();
  });
}

InitProgress InitScripts::progress() const {
  const MutexLock lock(mutex_);
  return progress_;
}

bool InitScripts::delays_readiness() const {
  const MutexLock lock(mutex_);
  return !progress_.completed.at(kReadyIndex);
}

bool InitScripts::run_until(InitStage stage, const std::function<bool()>& cancelled) {
  const MutexLock one_at_a_time(running_);
  const std::vector<InitScript> scripts = progress().scripts;
  for (size_t index = 0; index < scripts.size(); ++index) {
    if (scripts[index].stage != stage) continue;
    if (!cancelled()) run_one(index, cancelled);
    if (cancelled()) return false;
  }
  const MutexLock lock(mutex_);
  progress_.completed.at(static_cast<size_t>(stage)) = true;
  return true;
}

void InitScripts::run_one(size_t index, const std::function<bool()>& cancelled) {
  std::string path;
  ScriptEnvironment environment;
  {
    const MutexLock lock(mutex_);
    progress_.scripts[index].state = "RUNNING";
    path = progress_.scripts[index].path;
    environment = environment_;
  }
  log::info("init.script", {{"path", path}});
  const Status ran = run_script(path, environment, cancelled);
  if (!ran.ok()) log::error("init.script_failed", {{"path", path}, {"why", ran.error().message}});
  const MutexLock lock(mutex_);
  progress_.scripts[index].state = ran.ok() ? "SUCCESSFUL" : "ERROR";
}

}  // namespace strata::app
