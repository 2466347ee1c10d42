// strata stop: asks the running server to stop, and waits for its end. It sends no signal, so a
// stale process id can do no harm.
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <CLI/CLI.hpp>
#include <memory>

#include "common/runtime/async/socket.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/base/data_folder.h"
#include "strata/base/progress_line.h"
#include "strata/cli/client_command.h"
#include "strata/routes/launchers.h"

namespace strata::app {
namespace {

// A server ends itself 30 s after it began to stop.
constexpr std::chrono::seconds kServerExitTimeout{40};
constexpr int kServerExitPollMs = 10;

struct StopResult {
  bool stopped = true;
  JSON_FIELDS(StopResult, stopped)
};

// A descriptor that becomes readable when the process behind the control socket has ended. Invalid
// if that is in another PID namespace, or if the kernel has no pidfd.
UniqueFd watch_server_process(const std::string& data) {
  const Result<UniqueFd> socket = async::connect_unix(control_socket_path(data));
  ucred peer{};
  socklen_t size = sizeof peer;
  if (!socket.ok() || getsockopt(socket->get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) {
    return {};
  }
  return UniqueFd(static_cast<int>(syscall(SYS_pidfd_open, peer.pid, 0)));
}

bool wait_for_server_exit(const UniqueFd& process, const std::string& data) {
  io::PosixFileSystem files;
  const ProgressLine progress("waiting for the server to end");
  const Deadline deadline = Deadline::after(kServerExitTimeout);
  while (!deadline.passed(std::chrono::steady_clock::now())) {
    pollfd ended{process.get(), POLLIN, 0};
    if (poll(&ended, 1, kServerExitPollMs) > 0) return true;
    if (!process.valid() && !has_pid_file(files, data)) return true;
  }
  return false;
}

ExitCode stop_server(const ClientArguments& arguments) {
  const UniqueFd process = watch_server_process(arguments.data);
  const auto asked = call_route(arguments.data, routes::kStopServer);
  // A server that is already stopping may close the socket without a response.
  if (!asked.ok() && (!process.valid() || asked.error().code != Code::kClosed)) {
    return report(asked.error());
  }
  if (!wait_for_server_exit(process, arguments.data)) {
    return report(
        {Code::kTimeout, fmt::format("the server of {} has not ended within {} s: see its log",
                                     arguments.data, kServerExitTimeout.count())});
  }
  return print_json_or(arguments, StopResult(), "stopped\n");
}

}  // namespace

void add_stop_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command =
      program.add_subcommand("stop", "Stop the running server, and wait until it has ended");
  command->footer(
      "Requests in flight are finished first. Afterwards the ports and the data folder are free.\n"
      "Examples:\n"
      "  strata stop\n"
      "  strata stop --data /srv/strata");
  make_client_command(*command, std::make_shared<ClientArguments>(), chosen, stop_server);
}

}  // namespace strata::app
