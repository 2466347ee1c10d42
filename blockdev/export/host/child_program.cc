// ChildProgram: starting, reaping and killing the process, and reading its progress from /proc.
#include "blockdev/export/host/child_program.h"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "blockdev/export/host/command.h"
#include "common/base/deadline.h"
#include "common/base/parse.h"

namespace strata::host {
namespace {

constexpr int kExitPollMs = 20;

// The session of a process, by its /proc/PID/stat: "PID (NAME) STATE PARENT GROUP SESSION ...".
pid_t session_of(const std::filesystem::path& process) {
  std::ifstream file(process / "stat");
  std::string text;
  std::getline(file, text);
  std::istringstream fields(text.substr(std::min(text.rfind(')') + 1, text.size())));
  std::string state;
  pid_t parent = 0;
  pid_t group = 0;
  pid_t session = 0;
  fields >> state >> parent >> group >> session;
  return session;
}

uint64_t written_by(const std::filesystem::path& process) {
  std::ifstream file(process / "io");
  std::string name;
  uint64_t bytes = 0;
  while (file >> name >> bytes) {
    if (name == "wchar:") return bytes;
  }
  return 0;
}

}  // namespace

uint64_t ChildProgram::bytes_written() const {
  if (pid_ == 0) return 0;
  uint64_t sum = 0;
  std::error_code error;
  std::filesystem::directory_iterator at("/proc", error);
  for (const std::filesystem::directory_iterator end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename().string();
    if (!parse_u64(name) || session_of(at->path()) != pid_) continue;
    sum += written_by(at->path());
  }
  return sum;
}

Result<ChildProgram> ChildProgram::start(const std::vector<std::string>& arguments,
                                         const std::string& log) {
  ChildProgram out;
  TRY_ASSIGN(out.pid_, start_child(arguments, log));
  return out;
}

bool ChildProgram::runs() {
  if (pid_ == 0) return false;
  int ended = 0;
  if (waitpid(pid_, &ended, WNOHANG) == 0) return true;
  status_ = WIFEXITED(ended) ? WEXITSTATUS(ended) : 128 + WTERMSIG(ended);
  pid_ = 0;
  return false;
}

std::optional<int> ChildProgram::status() {
  return runs() ? std::nullopt : status_;
}

void ChildProgram::request_stop() {
  if (runs()) kill(pid_, SIGTERM);
}

void ChildProgram::end(std::chrono::milliseconds timeout) {
  const pid_t session = pid_;
  if (!runs()) return;
  request_stop();
  const Deadline deadline = Deadline::after(timeout);
  while (runs() && !deadline.passed(std::chrono::steady_clock::now()))
    poll(nullptr, 0, kExitPollMs);
  // Kill the whole process group, including processes that the program left behind.
  kill(-session, SIGKILL);
  if (pid_ == 0) return;
  waitpid(pid_, nullptr, 0);
  status_ = 128 + SIGKILL;
  pid_ = 0;
}

}  // namespace strata::host
