// The ready lines of LocalStack, Azurite and fake-gcs-server.
#include "strata/serve/ready_lines.h"

#include <fmt/format.h>

#include "strata/base/terminal.h"

namespace strata::app {

void print_ready_lines(const ServeOptions& options, const Listeners& listeners) {
  const auto announce = [&](std::string_view listener, std::string_view words, auto output) {
    const std::optional<HostPort> address = listeners.address(listener);
    const bool plain = options.tls_files.certificate.empty() || listener == "gcs_plain";
    if (!address) return;
    output(fmt::format("{} {}://{}", words, plain ? "http" : "https", address->to_string()));
  };
  const auto print_line = [](const std::string& line) { print(line + "\n"); };
  switch (options.emulator.program) {
    case EmulatorProgram::kAzurite:
      announce("azure", "Azurite Blob service is successfully listening at", print_line);
      announce("azure_queue", "Azurite Queue service is successfully listening at", print_line);
      announce("azure_table", "Azurite Table service is successfully listening at", print_line);
      break;
    case EmulatorProgram::kAzuriteBlob:
      announce("azure", "Azurite Blob service successfully listens on", print_line);
      break;
    case EmulatorProgram::kFakeGcs:
      announce("gcs_plain", "server started at", print_note);
      announce("gcs", "server started at", print_note);
      break;
    case EmulatorProgram::kNone:
      break;
  }
  // LocalStack's launchers read standard output; those written for Strata read its log.
  if (options.like == Like::kLocalStack) print_on_both_streams("Ready.");
}

}  // namespace strata::app
