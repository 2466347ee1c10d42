// Follows a connection through /proc: from its ports to the client's socket, and on to its process.
#include "common/gateway/fault_test/sender.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <vector>

#include "common/base/parse.h"
#include "common/runtime/async/socket.h"

namespace strata::fault_test {
namespace {

constexpr size_t kKnownSocketsMax = 10'000;
constexpr int kAncestorsMax = 64;

// How the address of one end of the connection ends in /proc/net/tcp.
std::string port_suffix(int socket, int (*get_name)(int, sockaddr*, socklen_t*)) {
  sockaddr_storage address{};
  socklen_t length = sizeof(address);
  (void)get_name(socket, reinterpret_cast<sockaddr*>(&address), &length);  // else the port is 0
  return fmt::format(":{:04X}", async::to_host_port(address).value_or(HostPort()).port);
}

// The client's socket as a link in /proc/PID/fd names it; empty if it is gone.
std::string link_to_other_end(int socket) {
  const std::string theirs = port_suffix(socket, getpeername);
  const std::string ours = port_suffix(socket, getsockname);
  for (const char* const path : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream table(path);
    for (std::string row; std::getline(table, row);) {
      if (row.find(theirs) == std::string::npos) continue;
      std::array<std::string, 10> fields;  // number, local address, remote address, ..., inode
      std::istringstream words(row);
      for (std::string& field : fields) words >> field;
      if (fields[1].ends_with(theirs) && fields[2].ends_with(ours) && fields.back() != "0") {
        return fmt::format("socket:[{}]", fields.back());
      }
    }
  }
  return {};
}

// The entries that are numbers. The highest come first, since they are most often the newest.
std::vector<uint64_t> numbers_in_folder(const std::string& folder) {
  std::vector<uint64_t> numbers;
  std::error_code error;
  std::filesystem::directory_iterator at(folder, error);
  for (const std::filesystem::directory_iterator end; !error && at != end; at.increment(error)) {
    if (const auto number = parse_u64(at->path().filename().string())) numbers.push_back(*number);
  }
  std::ranges::sort(numbers, std::greater());
  return numbers;
}

// 0 if there is none.
uint64_t process_with_link(const std::string& link) {
  if (link.empty()) return 0;
  for (const uint64_t process : numbers_in_folder("/proc")) {
    const std::string folder = fmt::format("/proc/{}/fd/", process);
    for (const uint64_t descriptor : numbers_in_folder(folder)) {
      std::error_code closed;
      const auto target =
          std::filesystem::read_symlink(folder + std::to_string(descriptor), closed);
      if (target.native() == link) return process;
    }
  }
  return 0;
}

std::optional<uint64_t> number_in_file(const std::string& path, char separator,
                                       std::string_view prefix) {
  std::ifstream file(path);
  for (std::string entry; std::getline(file, entry, separator);) {
    if (entry.starts_with(prefix)) return parse_u64(entry.substr(prefix.size()));
  }
  return std::nullopt;
}

std::optional<uint64_t> copy_of_process(uint64_t process) {
  for (int i = 0; i < kAncestorsMax && process > 1; ++i) {
    const auto copy = number_in_file(fmt::format("/proc/{}/environ", process), '\0', "FAULT_COPY=");
    if (copy == 1U || copy == 2U) return copy;
    process = number_in_file(fmt::format("/proc/{}/status", process), '\n', "PPid:\t").value_or(0);
  }
  return std::nullopt;
}

}  // namespace

std::optional<uint64_t> Senders::copy_at(int socket) {
  struct stat ours{};
  if (fstat(socket, &ours) != 0) return std::nullopt;
  const MutexLock lock(mutex_);
  if (by_socket_.size() == kKnownSocketsMax) by_socket_.clear();
  const auto [known, is_new] = by_socket_.try_emplace(ours.st_ino);
  if (is_new) known->second = copy_of_process(process_with_link(link_to_other_end(socket)));
  return known->second;
}

}  // namespace strata::fault_test
