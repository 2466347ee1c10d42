// Searches /proc by command line and by standard error.
#include "strata/attach/helper_process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <functional>

#include "blockdev/export/host/attachment.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/base/unique_fd.h"
#include "common/base/wait_until.h"

namespace strata::app {
namespace {

// A server ends itself 30 s after it began to stop.
constexpr std::chrono::seconds kHelperExitTime{40};
constexpr std::chrono::seconds kDeviceToolTime{10};

std::vector<pid_t> processes_where(const std::function<bool(pid_t)>& matches) {
  std::vector<pid_t> out;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", ignored)) {
    const auto process =
        static_cast<pid_t>(parse_u64(entry.path().filename().string()).value_or(0));
    if (process != 0 && process != getpid() && matches(process)) out.push_back(process);
  }
  return out;
}

// The start of its command line; one empty word if it has none.
std::vector<std::string> words_of_process(pid_t process) {
  std::array<char, 8192> text{};
  const UniqueFd fd(open(fmt::format("/proc/{}/cmdline", process).c_str(), O_RDONLY | O_CLOEXEC));
  const ssize_t bytes = fd.valid() ? read(fd.get(), text.data(), text.size()) : 0;
  std::vector<std::string> out(1);
  for (const char c : std::string_view(text.data(), bytes < 0 ? 0 : static_cast<size_t>(bytes))) {
    if (c == '\0') {
      out.emplace_back();
    } else {
      out.back() += c;
    }
  }
  return out;
}

// Empty if the process is gone. Source: proc_pid_status(5).
std::string process_status_value(pid_t process, const std::string& key) {
  std::ifstream status(fmt::format("/proc/{}/status", process));
  const std::string start = key + ":\t";
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with(start)) return line.substr(start.size());
  }
  return {};
}

}  // namespace

// A container's first process may never reap it. Its files are open until its last thread ends.
bool has_process_exited(pid_t process) {
  const std::string state = process_status_value(process, "State");
  return state.empty() ||
         (state.starts_with('Z') && process_status_value(process, "Threads") == "1");
}

std::vector<pid_t> processes_logging_to(const std::string& log) {
  return processes_where([&](pid_t process) {
    std::error_code hidden;
    return std::filesystem::read_symlink(fmt::format("/proc/{}/fd/2", process), hidden) == log;
  });
}

Status end_processes_logging_to(const std::string& log, int signal) {
  std::vector<pid_t> left;
  const auto have_exited = [&] {
    std::erase_if(left, has_process_exited);
    return left.empty();
  };
  for (const int next : {signal, SIGKILL}) {
    for (const pid_t process : processes_logging_to(log)) {
      kill(process, next);
      left.push_back(process);
    }
    (void)wait_until(have_exited, kHelperExitTime);
  }
  if (left.empty()) return {};
  return Error(Code::kTimeout, fmt::format("process {} does not end; see {}", left.front(), log));
}

pid_t file_server_of(const std::string& disk) {
  const std::vector<pid_t> found = processes_where([&](pid_t process) {
    const std::vector<std::string> words = words_of_process(process);
    // Earlier versions attached with nbdfuse.
    return (words.front().ends_with("nbdfuse") || is_one_of(host::kServeFileAction, words)) &&
           is_one_of(disk, words);
  });
  return found.empty() ? 0 : found.front();
}

void wait_for_device_tools(const std::string& disk, const std::string& device) {
  const auto names_it = [&](const std::string& word) {
    return word == disk || (!device.empty() && (word == device || word.starts_with(device + "p")));
  };
  const auto works_on_it = [&](pid_t process) {
    const std::vector<std::string> words = words_of_process(process);
    return is_one_of(words.front(), {"losetup", "mount", "partx"}) &&
           std::ranges::any_of(words, names_it);
  };
  (void)wait_until([&] { return processes_where(works_on_it).empty(); }, kDeviceToolTime);
}

bool is_process_stopped(pid_t process) {
  const std::string state = process_status_value(process, "State");
  return state.starts_with('T') || state.starts_with('t');
}

}  // namespace strata::app
