// Forks the server, keeps the user's keys and other servers' settings from it, and ends it.
#include "strata/exec/temporary_server.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/wait.h>

#include <CLI/CLI.hpp>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <map>
#include <thread>

#include "common/base/codec/json.h"
#include "common/base/deadline.h"
#include "common/base/strings.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/base/client_environment.h"
#include "strata/base/cloud_logins.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/exec/dependent_process.h"
#include "strata/options/credentials.h"
#include "strata/options/listener_table.h"
#include "strata/options/normalize.h"

namespace strata::app {
namespace {

// After this the server is killed: it has nothing to save, and nobody waits for its responses.
constexpr std::chrono::seconds kTemporaryStopTimeout{2};
constexpr std::chrono::seconds kFailedStartTimeout{30};
constexpr std::chrono::milliseconds kReapRetry{1};

// These say where another server is, as in a container image or under an outer `strata exec`.
constexpr std::string_view kOtherServersVariables =
    "STRATA_DATA STRATA_SERVER_FILE STRATA_CONFIG STRATA_DRIVE STRATA_REPLICAS STRATA_DURABILITY "
    "STRATA_ACCEPT_LOSS STRATA_STORE STRATA_DATA_POOL STRATA_RBD_POOL STRATA_KMS_KEY_FILE "
    "STRATA_NBD_SOCKET STRATA_PUBLIC_URL STRATA_TRUSTED_PROXY STRATA_TLS_CERT STRATA_TLS_KEY "
    "GATEWAY_LISTEN LOCALSTACK_GATEWAY_LISTEN EDGE_PORT LOCALSTACK_EDGE_PORT";

void isolate_server_environment(const std::string& keys_file) {
  for (const std::string& name : variable_names()) {
    if (name.starts_with("AWS_") || name.starts_with("MINIO_") ||
        has_word(kOtherServersVariables, name)) {
      unsetenv(name.c_str());
    }
  }
  for (const OptionSpec& option : option_table()) {
    if (option.value_name == "HOST:PORT") unsetenv(option.variable().c_str());
  }
  change_environment(hidden_logins(io::parent_path(keys_file)));  // for init scripts
  setenv("AWS_SHARED_CREDENTIALS_FILE", keys_file.c_str(), 1);
  setenv("AWS_CONFIG_FILE", keys_file.c_str(), 1);  // for init scripts
}

// For the server's own requests, as to --sqs-endpoint, instead of ~/.aws/credentials.
Status write_outgoing_keys(const std::string& folder, const std::string& path) {
  io::PosixFileSystem files(folder);
  const std::string text =
      fmt::format("[default]\naws_access_key_id={}\naws_secret_access_key={}\n", kDevelopmentUser,
                  kDevelopmentPassword);
  return io::write_file_atomic(files, path, as_bytes(text));
}

// By the options' keys.
std::map<std::string, std::string> temporary_defaults(const std::string& folder) {
  // Below a folder of ours, commands outside do not take this server for theirs.
  std::map<std::string, std::string> defaults{{"data", folder},
                                              {"log_level", "error"},
                                              {"gcs_clients", "local"},
                                              {"azure_clients", "local"}};
  for (const ListenerSpec& listener : kListeners) {
    if (listener.usual_port != 0) defaults.emplace(listener.name, "127.0.0.1:0");
  }
  return defaults;
}

void add_temporary_defaults(ServeArguments& arguments, const std::string& folder) {
  arguments.values.at(find_option_by_key("temporary").value()) = {"on"};
  arguments.quiet = true;
  arguments.silent = true;
  arguments.defaults.merge(temporary_defaults(folder));
}

// Also fills closed standard streams until the next exec, so that no pipe gets their numbers.
UniqueFd open_null_device() {
  while (true) {
    const int fd = open("/dev/null", O_RDWR | O_CLOEXEC);
    if (fd < 0 || fd > STDERR_FILENO) return UniqueFd(fd);
  }
}

// Empty if the server ended first. It has no deadline, as a large --init takes any time.
std::string read_ready_line(const UniqueFd& pipe) {
  std::string line;
  std::array<char, 4096> piece{};
  while (!line.ends_with('\n')) {
    const ssize_t count = read(pipe.get(), piece.data(), piece.size());
    if (count <= 0) return {};
    line.append(piece.data(), static_cast<size_t>(count));
  }
  return line;
}

void report_server_end(int status) {
  if (status == 0) {
    print_error("the server was stopped");
  } else if (WIFSIGNALED(status)) {
    print_error(fmt::format("the server died of signal {} ({})", WTERMSIG(status),
                            strsignal(WTERMSIG(status))));
  } else {
    print_error(fmt::format("the server died with exit status {}", WEXITSTATUS(status)));
  }
}

}  // namespace

void add_temporary_server_options(CLI::App& command,
                                  const std::shared_ptr<ServeArguments>& arguments) {
  add_serve_options(command, arguments);
  command.remove_option(command.get_option("--ready-fd"));
  std::map<std::string, std::string> shown = temporary_defaults("a new folder in TMPDIR");
  shown.insert({{"temporary", "always on"},
                {"drive", "one, in the temporary folder; no other is allowed"},
                {"replicas", "1; no more are allowed"}});
  for (const auto& [key, value] : shown) {
    const OptionSpec& spec = option_table()[find_option_by_key(key).value()];
    CLI::Option* const option = command.get_option(fmt::format("--{}", spec.name));
    const std::string_view help = option->get_description();
    option->description(
        fmt::format("{} (default: {})", help.substr(0, help.rfind(" (default: ")), value));
  }
}

TemporaryServer::~TemporaryServer() {
  stop();
}

ExitCode TemporaryServer::start(ServeArguments arguments) {
  Result<std::string> folder = launch(std::move(arguments));
  if (!folder.ok()) return report(folder.error());
  data_ = std::move(*folder);
  if (!data_.empty()) return ExitCode::kOk;
  const int status = wait_for_exit(kFailedStartTimeout).value_or(0);
  if (WEXITSTATUS(status) != 0) return static_cast<ExitCode>(WEXITSTATUS(status));  // it said why
  report_server_end(status);
  return ExitCode::kFailed;
}

// The data folder, or nothing if the server gave up.
Result<std::string> TemporaryServer::launch(ServeArguments arguments) {
  const UniqueFd null = open_null_device();
  if (!null.valid()) return errno_error(errno, "/dev/null");
  const std::vector<std::string>& parent = arguments.values.at(find_option_by_key("data").value());
  TRY_ASSIGN(folder_,
             TemporaryFolder::create(parent.empty() ? "" : normalize_path(parent.front())));
  const std::string keys_file = io::join_path(folder_->path(), "outgoing-keys");
  TRY(write_outgoing_keys(folder_->path(), keys_file));
  add_temporary_defaults(arguments, folder_->path());

  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return errno_error(errno, "cannot start the server");
  const UniqueFd from_server(ends[0]);
  UniqueFd to_launcher(ends[1]);
  arguments.ready_fd = to_launcher.get();
  TRY_ASSIGN(pid_, fork_dependent());
  if (pid_ == 0) {
    setsid();
    dup2(null.get(), STDIN_FILENO);
    dup2(null.get(), STDOUT_FILENO);
    isolate_server_environment(keys_file);
    std::exit(static_cast<int>(serve(arguments)));
  }
  to_launcher.reset();
  const std::string line = read_ready_line(from_server);
  if (line.empty()) return std::string();
  TRY_ASSIGN(const auto status, codec::parse_json(line, codec::kOwnJson));
  return codec::json_string(status, "data");
}

void TemporaryServer::child_ended(pid_t child, int status) {
  if (child != pid_) return;
  pid_ = -1;
  failed_ = status != 0;
  report_server_end(status);
}

bool TemporaryServer::stop() {
  if (pid_ < 0) return !failed_;
  kill(pid_, SIGTERM);
  const int status = wait_for_exit(kTemporaryStopTimeout).value_or(0);
  failed_ = status != 0;
  if (failed_) report_server_end(status);
  return !failed_;
}

// The wait status, or nothing if the server had to be killed.
std::optional<int> TemporaryServer::wait_for_exit(std::chrono::seconds timeout) {
  const pid_t child = std::exchange(pid_, -1);
  const Deadline deadline = Deadline::after(timeout);
  while (!deadline.passed(std::chrono::steady_clock::now())) {
    int status = 0;
    if (waitpid(child, &status, WNOHANG) != 0) return status;
    std::this_thread::sleep_for(kReapRetry);
  }
  kill(child, SIGKILL);
  waitpid(child, nullptr, 0);
  return std::nullopt;
}

}  // namespace strata::app
