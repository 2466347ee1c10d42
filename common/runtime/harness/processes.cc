// Reads the parents, states and sockets of processes from /proc.
#include "common/runtime/harness/processes.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>

#include "common/base/parse.h"

namespace strata::harness {
namespace {

std::vector<std::filesystem::path> proc_entries(const std::string& folder) {
  std::vector<std::filesystem::path> entries;
  std::error_code error;
  std::filesystem::directory_iterator at(folder, error);
  for (const std::filesystem::directory_iterator end; !error && at != end; at.increment(error)) {
    entries.push_back(at->path());
  }
  return entries;
}

struct ProcStat {
  char state = 0;
  pid_t parent = 0;
};

// The file reads "PID (NAME) STATE PARENT ...".
ProcStat read_proc_stat(const std::filesystem::path& folder) {
  std::string text;
  std::getline(std::ifstream(folder / "stat"), text, '\0');
  std::istringstream fields(text.substr(std::min(text.rfind(')') + 1, text.size())));
  ProcStat out;
  fields >> out.state >> out.parent;
  return out;
}

std::map<pid_t, std::vector<pid_t>> processes_by_parent() {
  std::map<pid_t, std::vector<pid_t>> children;
  for (const std::filesystem::path& entry : proc_entries("/proc")) {
    const std::optional<uint64_t> process = parse_u64(entry.filename().string());
    if (process) children[read_proc_stat(entry).parent].push_back(static_cast<pid_t>(*process));
  }
  return children;
}

// Each as "ADDRESS:PORT" in hex, by what a link in /proc/PID/fd reads for it.
std::map<std::string, std::string> listening_sockets() {
  constexpr size_t kAddressColumn = 1;
  constexpr size_t kStateColumn = 3;
  constexpr size_t kInodeColumn = 9;
  constexpr std::string_view kListenState = "0A";
  std::map<std::string, std::string> sockets;
  for (const char* const path : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream table(path);
    for (std::string line; std::getline(table, line);) {
      std::istringstream fields(line);
      std::vector<std::string> row(kInodeColumn + 1);
      for (std::string& field : row) fields >> field;
      if (row[kStateColumn] != kListenState) continue;
      sockets[fmt::format("socket:[{}]", row[kInodeColumn])] = row[kAddressColumn];
    }
  }
  return sockets;
}

}  // namespace

std::vector<pid_t> children_of(pid_t parent) {
  return processes_by_parent()[parent];
}

std::vector<pid_t> descendants_of(pid_t root, const std::set<pid_t>& left_out) {
  std::map<pid_t, std::vector<pid_t>> children = processes_by_parent();
  std::vector<pid_t> found{root};
  for (size_t i = 0; i < found.size(); ++i) {
    const auto own = children.extract(found[i]);
    if (!own) continue;
    for (const pid_t child : own.mapped()) {
      if (!left_out.contains(child)) found.push_back(child);
    }
  }
  found.erase(found.begin());
  return found;
}

bool is_any_busy(std::span<const pid_t> processes) {
  for (const pid_t process : processes) {
    for (const auto& thread : proc_entries(fmt::format("/proc/{}/task", process))) {
      const char state = read_proc_stat(thread).state;
      if (state == 'R' || state == 'D') return true;
    }
  }
  return false;
}

bool is_any_listening(std::span<const pid_t> processes) {
  const std::map<std::string, std::string> sockets = listening_sockets();
  for (const pid_t process : processes) {
    for (const auto& descriptor : proc_entries(fmt::format("/proc/{}/fd", process))) {
      std::error_code closed;
      if (sockets.contains(std::filesystem::read_symlink(descriptor, closed).string())) return true;
    }
  }
  return false;
}

bool has_listener(uint16_t port) {
  const std::string suffix = fmt::format(":{:04X}", port);
  return std::ranges::any_of(listening_sockets(),
                             [&suffix](const auto& one) { return one.second.ends_with(suffix); });
}

}  // namespace strata::harness
