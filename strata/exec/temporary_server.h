// TemporaryServer: `serve --temporary` on free ports, in a child process that ends with this one.
//
// Thread rule: the process has one thread.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "strata/base/temporary_folder.h"
#include "strata/serve/serve.h"

namespace strata::app {

// As add_serve_options(), with the defaults of a TemporaryServer in the help.
void add_temporary_server_options(CLI::App& command,
                                  const std::shared_ptr<ServeArguments>& arguments);

// The server has a session of its own, so a terminal's signals do not reach it. Its log and all
// failures go to standard error.
class TemporaryServer {
 public:
  TemporaryServer() = default;
  ~TemporaryServer();
  TemporaryServer(const TemporaryServer&) = delete;
  TemporaryServer& operator=(const TemporaryServer&) = delete;

  // Call it once. kOk when every port serves; else what `strata serve` would exit with.
  [[nodiscard]] ExitCode start(ServeArguments arguments);
  // For call_route() and client_environment().
  [[nodiscard]] const std::string& data() const noexcept { return data_; }
  // Whoever reaps children of this process passes on what waitpid() gave.
  void child_ended(pid_t child, int status);
  // Waits until the process has gone. False if it has failed, now or earlier.
  bool stop();

 private:
  [[nodiscard]] Result<std::string> launch(ServeArguments arguments);
  [[nodiscard]] std::optional<int> wait_for_exit(std::chrono::seconds timeout);

  std::unique_ptr<TemporaryFolder> folder_;
  std::string data_;
  pid_t pid_ = -1;  // until it is reaped
  bool failed_ = false;
};

}  // namespace strata::app
